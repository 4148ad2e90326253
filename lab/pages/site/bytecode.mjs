// SPDX-License-Identifier: Apache-2.0
// Compiles Python's library for the page, with the page's own Python. Otherwise, each visit would
// do so for seconds.
//
//	node bytecode.mjs PYODIDE OUT.zip MODULE...
//
// OUT.zip is the library of the folder PYODIDE. It has bytecode in place of the modules and all
// that they import.
import { writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";

const [, , folder, out, ...modules] = process.argv;
const { loadPyodide } = await import(pathToFileURL(`${folder}/pyodide.mjs`));
const python = await loadPyodide({ env: { PYTHONHASHSEED: "0" } });
python.runPython(`
import contextlib, importlib.util, marshal, sys, zipfile

# These flags in the header say that there is no source to compare with (PEP 552).
HEADER = importlib.util.MAGIC_NUMBER + bytes([1]) + bytes(11)
# Large parts of the library. A page gets only those of their modules that were imported.
OPTIONAL = tuple("""_pydatetime _pydecimal _pyio _pyrepl dbm/ doctest email/ ftplib html/ http/
    imaplib mailbox multiprocessing/ optparse pdb pickletools pydoc smtplib sqlite3/ unittest/
    wsgiref/ xml encodings/mac_ encodings/iso encodings/cp8 encodings/cp7 encodings/cp10""".split())

for name in ${JSON.stringify(modules)}:
    with contextlib.suppress(ImportError):
        importlib.import_module(name)
used = {getattr(module, "__file__", "") for module in list(sys.modules.values())}
path = next(path for path in sys.path if path.endswith(".zip"))
with zipfile.ZipFile(path) as old, zipfile.ZipFile("/out.zip", "w") as new:
    for name in old.namelist():
        data = old.read(name)
        if f"{path}/{name}" in used:
            code = compile(data, f"{path}/{name}", "exec", dont_inherit=True)
            name += "c"
            data = HEADER + marshal.dumps(code)
        elif name.startswith(OPTIONAL):
            continue
        new.writestr(zipfile.ZipInfo(name), data)  # the site compresses the whole file
`);
writeFileSync(out, python.FS.readFile("/out.zip"));
