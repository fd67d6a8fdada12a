using System.Formats.Tar;
using System.IO.Compression;
using System.Reflection;
using System.Runtime.Loader;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Workloads;
using Xunit;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>Runs the journals of released versions on folders of this version, and migrates the folders of version 1.0.0.</summary>
public sealed class ReleasedVersionTests : IDisposable
{
    private static readonly Assembly Released = LoadReleased("program.tgz");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Version_1_0_refuses_a_folder_with_segments_and_changes_nothing()
    {
        using (var store = Open(_folder.Path, Formats.SmallSegments))
            store.Write("p", 10);
        var before = Contents();

        var refused = Assert.Throws<IOException>(() => HighestInReleasedVersion("p"));

        Assert.Contains("has the format 3, which a newer version has written", refused.Message, StringComparison.Ordinal);
        Assert.Equal(before, Contents());
    }

    [Fact]
    public void Version_1_0_opens_a_new_folder_in_the_SQLite_format()
    {
        using (var store = Open(_folder.Path, Formats.Sqlite))
            store.Write("p", 10, count: 3);

        Assert.Equal(3, HighestInReleasedVersion("p"));
    }

    [Fact]
    public void Folder_that_version_1_0_left_in_a_crash_is_migrated_whole()
    {
        foreach (var copy in new[] { "kept", "migrated" })
        {
            using var archive = OpenArchive("folders.tgz");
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

    [Fact]
    public void Version_1_1_continues_a_closed_journal_and_the_loss_of_its_writes_is_detected()
    {
        using (var store = Open(_folder.Path, Formats.SmallSegments))
        {
            for (var i = 0; i < 5; i++)
                store.Write("p", 1000);
            store.PrepareForClose();
        }

        var released = LoadReleased("1.1/program.tgz").GetTypes().ToLookup(static type => type.Name);
        var disk = released["PhysicalDisk"].Single().GetProperty("Instance")!.GetValue(null);
        var options = released["JournalOptions"].Single().GetProperty("Default")!.GetValue(null);
        var folder = Activator.CreateInstance(released["JournalFolder"].Single(), _folder.Path, disk, null)!;
        using (var old = (IDisposable)Call(folder, "Open", options, null)!)
        {
            Call(old, "Delete", "p", 4L);
            Call(old, "Commit");
        }

        using (var store = new JournalFolder(_folder.Path, PhysicalDisk.Instance).ReadSegments())
        {
            Assert.Equal(5, Assert.Single(store.Read("p", 1, 5, 5)).SequenceNr);
            Assert.Empty(store.Problems);
        }

        File.Delete(Path.Combine(_folder.Path, Stores.SegmentName(2)));
        using var damaged = Open(_folder.Path, Formats.SmallSegments);
        Assert.Throws<RefusedException>(() => damaged.HighestOf("p"));

        static object? Call(object target, string method, params object?[] arguments) =>
            target.GetType().GetMethod(method)!.Invoke(target, arguments);
    }

    private static IJournalStore Open(string path, JournalOptions options) =>
        new JournalFolder(path, PhysicalDisk.Instance).Open(options);

    private static GZipStream OpenArchive(string name) =>
        new(File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Released", name)), CompressionMode.Decompress);

    private static Assembly LoadReleased(string name)
    {
        using var archive = new TarReader(OpenArchive(name));
        while (archive.GetNextEntry(copyData: true) is { } entry)
        {
            if (entry.Name == "Akka.Persistence.Log.dll")
                return new AssemblyLoadContext("released").LoadFromStream(entry.DataStream!);
        }

        throw new FileNotFoundException("The archive has no Akka.Persistence.Log.dll.");
    }

    private long HighestInReleasedVersion(string id)
    {
        var disk = Released.GetType("Akka.Persistence.Log.Disks.PhysicalDisk", throwOnError: true)!.GetProperty("Instance")!.GetValue(null);
        var type = Released.GetType("Akka.Persistence.Log.Events.JournalFile", throwOnError: true)!;
        object?[] arguments = [Path.Combine(_folder.Path, JournalFolder.DatabaseName), true, disk, null];
        using var file = (IDisposable)type.GetMethod("Open")!.Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;
        return (long)type.GetMethod("HighestOf")!.Invoke(file, [id])!;
    }

    private List<string> Contents() =>
        [.. Directory.GetFiles(_folder.Path).Order().Select(static file => $"{file} {Checksum.Of(File.ReadAllBytes(file))}")];
}
