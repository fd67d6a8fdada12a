using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Segments;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Disks;
using Akka.Persistence.Log.Tests.Workloads;

namespace Akka.Persistence.Log.Tests.Segments;

/// <summary>Drives a journal's store on the test's own thread, so that every run has the same steps.</summary>
internal static class Stores
{
    public const string Manifest = "events.manifest";

    public static string SegmentName(int number) => $"events-{number:D10}.segment";

    public static IJournalStore Open(this SimulatedDisk disk, JournalOptions? options = null)
    {
        SqliteFiles.Mount(disk);
        return new JournalFolder(disk.Folder, disk, SqliteFiles.Name).Open(options ?? Formats.SmallSegments);
    }

    /// <summary>Opens a segment journal whose background jobs wait in a queue until the test runs them.</summary>
    public static IJournalStore OpenWith(this SimulatedDisk disk, Queue<Action> background) =>
        new JournalFolder(disk.Folder, disk) { Schedule = background.Enqueue }.Open(Formats.SmallSegments);

    public static void RunAll(this Queue<Action> background)
    {
        while (background.TryDequeue(out var job))
            job();
    }

    public static SimulatedFile FileNamed(this SimulatedDisk disk, string name) => disk.Find(disk.PathOf(name))!;

    /// <summary>Returns the segments that the manifest lists, without the spare files and the prepared one.</summary>
    public static List<string> Listed(this SimulatedDisk disk) =>
        [.. Log.Segments.Manifest.Read("", disk.FileNamed(Manifest).Visible).Segments.Select(static each => SegmentName((int)each.Number))];

    public static void Erase(this IJournalStore store, string id)
    {
        store.BeginScrub();
        for (var steps = 0; store.ContinueScrub(id); steps++)
        {
            if (steps > 1000)
                throw new InvalidOperationException("The scrub does not end.");
        }
    }

    /// <summary>Runs a whole pass of the verification, and returns its steps.</summary>
    public static List<VerifiedStep> Verify(this IJournalStore store, int maxBytes = 1000)
    {
        var (verifier, journal, steps) = (new SegmentVerifier(), (SegmentJournal)store, new List<VerifiedStep>());
        while (steps is not [.., { IsComplete: true }])
        {
            verifier.Begin(journal, maxBytes).GetAwaiter().GetResult();
            steps.Add(verifier.Finish(journal));
        }

        return steps;
    }

    public static List<string> Segments(this SimulatedDisk disk) =>
        [.. disk.Files(disk.Folder).Where(static name => name.EndsWith(".segment", StringComparison.Ordinal)).Order()];

    /// <summary>Returns an event whose fields all depend on its id or number.</summary>
    public static StoredEvent Event(string id, long number, int bytes) => new(
        number, 1000 + number, $"writer of {id}", number % 2 == 0 ? "" : "adäpter",
        new StoredPayload(-4, $"type {number % 3}", [.. Enumerable.Range(0, bytes).Select(i => (byte)(1 + ((i + number) % 251)))]));

    /// <summary>Atomically appends the next events of an id, and flushes them.</summary>
    public static void Write(this IJournalStore store, string id, int bytes, int count = 1)
    {
        var next = store.HighestOf(id) + 1;
        store.Begin();
        store.Append([.. Enumerable.Range(0, count).Select(i => (id, Event(id, next + i, bytes)))]);
        store.Commit();
    }

    public static void DeleteTo(this IJournalStore store, string id, long to)
    {
        store.Begin();
        store.Delete(id, to);
        store.Commit();
    }

    public static void SweepAll(this IJournalStore store)
    {
        for (var (more, steps) = (true, 0); more; steps++)
        {
            if (steps > 10_000)
                throw new InvalidOperationException("Sweeping does not end.");
            store.Begin();
            more = store.Sweep("");
            store.Commit();
        }
    }

    /// <summary>Returns the highest number and all events of each id, with checksums of their fields.</summary>
    public static string Describe(this IJournalStore store) => string.Join('\n', store.Ids.Order(StringComparer.Ordinal).Select(id =>
    {
        var events = new List<StoredEvent>();
        for (var from = 1L; store.Read(id, from, long.MaxValue, long.MaxValue) is [.., var last] batch; from = last.SequenceNr + 1)
            events.AddRange(batch);
        return $"{id}: {store.HighestOf(id)}; "
            + string.Join(' ', events.Select(static read => $"{read.SequenceNr}/{read.ChecksumAt(0):x}"));
    }));

    public static string Describe(this SimulatedDisk disk, JournalOptions? options = null)
    {
        using var store = disk.Open(options);
        return store.Describe();
    }

    public static string Fingerprint(this SimulatedDisk disk) =>
        string.Join(' ', disk.Contents().Select(static file => $"{file.Name}/{file.Bytes!.Length}/{Checksum.Of(file.Bytes):x}"));

    /// <summary>Returns a disk with these files, of which one is replaced or added, or removed if the content is null.</summary>
    public static SimulatedDisk With(this (string Name, byte[]? Bytes)[] files, string name, byte[]? bytes) =>
        SimulatedDisk.With([.. files.Where(file => file.Name != name), (name, bytes)]);

    public static byte[] Of(this (string Name, byte[]? Bytes)[] files, string name) => [.. files.Single(file => file.Name == name).Bytes!];
}
