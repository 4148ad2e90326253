/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLIENT_PRINT_TABLE_H
#define CLIENT_PRINT_TABLE_H

#include "client/print/printer.h"

/* table_print prints n_rows rows and a heading as etcdctl does. Headings are centred and in
 * capitals, cells are right-aligned, and text longer than 30 characters is wrapped at spaces.
 * Requires: as printer_rows. */
void table_print(struct ctl *ctl, const struct printer_cells *rows, size_t n_rows);

#endif
