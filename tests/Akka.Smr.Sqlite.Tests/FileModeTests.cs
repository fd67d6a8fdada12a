using Xunit;

namespace Akka.Smr.Sqlite.Tests;

[Trait("Category", "Quick")]
public sealed class FileModeTests
{
    [LinuxFact]
    public void New_table_file_and_its_write_ahead_log_are_closed_to_other_users()
    {
        using var folder = new TemporaryFolder();

        using var file = new SqliteTableFile(Path.Combine(folder.Path, "tables.db"), cacheBytes: 1 << 20);

        Assert.Single(Directory.GetFiles(folder.Path, "*-wal"));
        Assert.Empty(FileModes.OpenToOthers(folder.Path));
    }
}
