using System.Diagnostics;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Tests;
using Xunit;

namespace Akka.Smr.Tests.Backups;

/// <summary>A backup replaces its file only after it is on the disk.</summary>
public sealed class BackupWriterTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-backup-");

    public void Dispose() => _folder.Delete(recursive: true);

    [LinuxFact]
    [Hazard(79)]
    public async Task Backup_fails_and_keeps_the_previous_file_when_the_flush_fails()
    {
        var file = Path.Combine(_folder.FullName, "group.backup");
        await File.WriteAllTextAsync(file, "previous");

        // A named pipe accepts the writes, and fsync on it fails.
        using (var mkfifo = Process.Start("mkfifo", [$"{file}.part"]))
            await mkfifo.WaitForExitAsync();
        var part = new BackupPart(new byte[] { 1 }, default, "", 1);

        var failure = await Assert.ThrowsAsync<IOException>(() => BackupWriter.Write(file, (_, _) => Task.FromResult(part), default));

        Assert.Contains("Cannot flush", failure.Message, StringComparison.Ordinal);
        Assert.Equal("previous", await File.ReadAllTextAsync(Assert.Single(_folder.GetFiles()).FullName));
    }

    private sealed class LinuxFactAttribute : FactAttribute
    {
        public LinuxFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "This test needs Linux.";
    }
}
