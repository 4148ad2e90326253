/* SPDX-License-Identifier: Apache-2.0 */
/* yaml_compose: builds the first document of a YAML text from libyaml's events. YAML and etcd let a
 * later anchor replace an earlier one of the same name, but yaml_parser_load refuses that. */
#ifndef SERVER_CONFIG_YAML_COMPOSE_H
#define SERVER_CONFIG_YAML_COMPOSE_H

#include <yaml.h>

/* config_yaml_compose is used like yaml_parser_load.
 * Ownership: on success, the caller ends *doc with yaml_document_delete.
 * Returns:   false on an error, which parser->problem and parser->problem_mark describe. */
bool config_yaml_compose(yaml_parser_t *parser, yaml_document_t *doc);

#endif
