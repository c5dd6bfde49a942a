package io.silkkv.ops.backup;

import io.silkkv.ops.backup.catalog.BackupCatalog;
import io.silkkv.ops.backup.catalog.BackupKey;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Console;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes key files, and changes which of them open a destination. */
@Command(
    name = "key",
    description = "Manages the keys of encrypted backups.",
    mixinStandardHelpOptions = true)
final class BackupKeyCommand {
  private final Console console;

  BackupKeyCommand(Console console) {
    this.console = console;
  }

  @Command(name = "create", description = "Writes a new key file.", mixinStandardHelpOptions = true)
  void create(@Parameters(paramLabel = "FILE", description = "Must not exist.") Path file) {
    console.out().println("created " + ByteText.printable(BackupKey.create(file).toString()));
    console
        .err()
        .println(
            "keep a copy away from the cluster and from the backups: without it, nobody can restore them");
  }

  @Command(
      name = "list",
      description = "Lists the ids of the keys that open DEST.",
      mixinStandardHelpOptions = true)
  void list(@Mixin Destination destination) {
    try (BackupCatalog catalog = destination.open(console)) {
      catalog.keyring().keyIds().forEach(console.out()::println);
    }
  }

  @Command(
      name = "add",
      description = "Lets another key open DEST.",
      mixinStandardHelpOptions = true)
  void add(
      @Mixin Destination destination,
      @Option(
              names = "--new-key-file",
              required = true,
              paramLabel = "FILE",
              description = "The key to add.")
          Path file) {
    BackupKey key = BackupKey.read(file);
    try (BackupCatalog catalog = destination.open(console)) {
      catalog.keyring().add(key);
    }
    console.out().println("added key " + key.id() + " to " + destination);
  }

  @Command(
      name = "remove",
      description = "Stops a key from opening DEST. Needs another key that does.",
      mixinStandardHelpOptions = true)
  void remove(
      @Mixin Destination destination,
      @Option(
              names = "--id",
              required = true,
              paramLabel = "ID",
              description = "The key to remove.")
          String id) {
    try (BackupCatalog catalog = destination.open(console)) {
      catalog.keyring().remove(id);
    }
    console.out().println("removed key " + id + " from " + destination);
  }
}
