using System.Formats.Tar;
using System.IO.Compression;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Folders;
using Xunit;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>Migrates the folders of version 1.0.0.</summary>
public sealed class ReleasedVersionTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Folder_that_version_1_0_left_in_a_crash_is_migrated_whole()
    {
        foreach (var copy in new[] { "kept", "migrated" })
        {
            using var file = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Released", "folders.tgz"));
            using var archive = new GZipStream(file, CompressionMode.Decompress);
            TarFile.ExtractToDirectory(archive, Directory.CreateDirectory(Path.Combine(_folder.Path, copy)).FullName, false);
        }

        var journals = Directory.GetFiles(Path.Combine(_folder.Path, "kept"), JournalFolder.DatabaseName, SearchOption.AllDirectories);
        Assert.Equal(3, journals.Length);
        foreach (var path in journals.Select(static journal => Path.GetDirectoryName(journal)!))
        {
            var other = Path.Combine(_folder.Path, "migrated", Path.GetRelativePath(Path.Combine(_folder.Path, "kept"), path));
            using var kept = Open(path, JournalOptions.Default);
            Open(other, JournalOptions.Default with { Migrates = true }).Dispose();
            using var migrated = new JournalFolder(other, PhysicalDisk.Instance).ReadSegments();
            Assert.NotEmpty(kept.Ids);
            Assert.Equal(kept.Describe(), migrated.Describe());
        }
    }

    private static IJournalStore Open(string path, JournalOptions options) =>
        new JournalFolder(path, PhysicalDisk.Instance).Open(options);
}
