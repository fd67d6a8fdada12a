using Akka.Smr.Clients;
using Xunit;

namespace Akka.Smr.Tests.Backups;

/// <summary>A backup replaces its file only after it is on the disk, and replaces no other kind of file.</summary>
public sealed class BackupWriterTests : IDisposable
{
    private const string Previous = "SMRBACK1 previous";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-backup-");

    public void Dispose() => _folder.Delete(recursive: true);

    [LinuxFact]
    [Hazard(79)]
    public async Task Backup_fails_and_keeps_the_previous_file_when_the_flush_fails()
    {
        var file = Path.Combine(_folder.FullName, "group.backup");
        await File.WriteAllTextAsync(file, Previous);

        // A named pipe accepts the writes, and fsync on it fails.
        (await new ProcessLauncher("mkfifo", $"{file}.part").Run()).EnsureSuccess();

        var failure = await Assert.ThrowsAsync<IOException>(() => Write(file));

        Assert.Contains("Cannot flush", failure.Message, StringComparison.Ordinal);
        Assert.Equal(Previous, await File.ReadAllTextAsync(Assert.Single(_folder.GetFiles()).FullName));
    }

    [Theory]
    [InlineData("notes.txt", "a file that is not a backup")]
    [InlineData("short", "SMR")]
    [InlineData("events.db", "SQLite format 3")]
    [InlineData("events.db-wal", "")]
    public async Task Backup_refuses_to_replace_a_file_that_is_not_a_backup(string name, string content)
    {
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "events.db"), "SQLite format 3");
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "events.db-wal"), "");
        var file = Path.Combine(_folder.FullName, name);
        await File.WriteAllTextAsync(file, content);

        var failure = await Assert.ThrowsAsync<IOException>(() => Write(file));

        Assert.Contains($"\"{file}\"", failure.Message, StringComparison.Ordinal);
        Assert.Contains("is not a backup", failure.Message, StringComparison.Ordinal);
        Assert.Equal(content, await File.ReadAllTextAsync(file));
    }

    [Theory]
    [InlineData("")]
    [InlineData(Previous)]
    public async Task Backup_replaces_an_empty_file_or_a_backup(string content)
    {
        var file = Path.Combine(_folder.FullName, "group.backup");
        await File.WriteAllTextAsync(file, content);

        await Write(file);

        Assert.Equal(1, (await File.ReadAllBytesAsync(file))[0]);
    }

    [Fact]
    public async Task Backup_expands_a_leading_tilde()
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);

        await Write(Path.Join("~", Path.GetRelativePath(home, _folder.FullName), "group.backup"));

        Assert.Equal("group.backup", Assert.Single(_folder.GetFiles()).Name);
    }

    [Fact]
    public async Task Backup_that_is_rejected_midway_starts_over_with_an_empty_file()
    {
        var (file, attempts) = (Path.Combine(_folder.FullName, "group.backup"), (byte)0);

        await BackupWriter.Write(file, stream =>
        {
            stream.WriteByte(++attempts);
            return attempts == 1
                ? throw new SmrRejectedException(SmrRejection.Unavailable, "")
                : Task.FromResult(new BackupInfo { Id = "" });
        });

        Assert.Equal([2], await File.ReadAllBytesAsync(file));
    }

    private static Task<BackupInfo> Write(string file) => BackupWriter.Write(file, static stream =>
    {
        stream.WriteByte(1);
        return Task.FromResult(new BackupInfo { Id = "" });
    });
}
