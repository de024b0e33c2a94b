/// The commands of the test tools. Each is a [io.minidote.client.PluginCommand].
package io.minidote.commands;
