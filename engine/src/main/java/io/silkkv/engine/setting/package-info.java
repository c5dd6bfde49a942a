/**
 * The one system of settings, for node, engine and I/O policy. A {@link
 * io.silkkv.engine.setting.Declaration} says all about a setting, a {@link
 * io.silkkv.engine.setting.Catalog} finds it by its name, and {@link
 * io.silkkv.engine.setting.Values} holds what was given. The settings of the engine and of SILK are
 * declared here, and those of a node in its own module.
 */
@NullMarked
package io.silkkv.engine.setting;

import org.jspecify.annotations.NullMarked;
