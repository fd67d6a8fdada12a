using System.Runtime.Serialization;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Segments;
using Akka.Shared;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Cli.Storage;

/// <summary>
/// Reads the Akka.Persistence.Log folder of a stopped node without writing to it, with the same code and checks as when a node starts.
/// Segments are read in place. SQLite changes a database when it opens one after a crash, so that format is read from a temporary copy.
/// </summary>
internal sealed class DataFolder : IDisposable
{
    private const string JournalName = JournalFolder.DatabaseName;
    private const string IdPrefix = "smr:";

    private static readonly string[] JournalSuffixes = ["", "-wal"];

    private readonly CancellationToken _cancellation;
    private readonly List<string> _problems = [];
    private FileStream? _lock;
    private DirectoryInfo? _copy;
    private IJournalStore? _journal;

    private DataFolder(string path, CancellationToken cancellation) => (Path, _cancellation) = (path, cancellation);

    public string Path { get; }

    public JournalFormat Format { get; private set; }

    /// <summary>The replicas that have a storage id, ordered by group.</summary>
    public IReadOnlyList<StoredReplica> Replicas { get; private set; } = [];

    /// <summary>The problems found so far.</summary>
    public IReadOnlyList<string> Problems => _problems;

    /// <summary>The persistence ids in the journal, including those of other persistent actors.</summary>
    public IReadOnlyCollection<string> Ids => _journal!.Ids;

    /// <summary>Opens a folder. Throws <see cref="InvalidDataException"/> if the journal as a whole is corrupt.</summary>
    public static DataFolder Open(string path, CancellationToken cancellation)
    {
        var folder = new DataFolder(System.IO.Path.GetFullPath(path), cancellation);
        try
        {
            folder.Open();
            return folder;
        }
        catch (Exception failure)
        {
            folder.Dispose();
            if (failure is InvalidDataException)
                throw new InvalidDataException(folder.WithOwnPath(failure.Message), failure);
            if (failure is IOException)
                throw new IOException(folder.WithOwnPath(failure.Message), failure);
            throw;
        }
    }

    /// <summary>Returns the format of a folder's journal, and refuses a folder that has none.</summary>
    public static JournalFormat FormatOf(string path) => new JournalFolder(path, PhysicalDisk.Instance).FindFormat()
        ?? throw new CommandException(
            ExitCode.Refused,
            $"{path} has no file {JournalName}. Pass a node's DataFolder, or its akka.persistence.log.folder. Other journals cannot be "
            + "read offline.");

    /// <summary>Reads all events of a persistence id, and checks the journal's checksum of each.</summary>
    public IEnumerable<StoredEvent> EventsOf(string id)
    {
        for (var next = 1L; _journal!.Read(id, next, long.MaxValue, long.MaxValue) is [.., var last] batch; next = last.SequenceNr + 1)
        {
            _cancellation.ThrowIfCancellationRequested();
            foreach (var stored in batch)
                yield return stored;
        }
    }

    /// <summary>Rebuilds a replica's log as its node would. Returns null, and records the problem, if that fails.</summary>
    public StoredLog? TryReplay(StoredReplica replica)
    {
        StoredLog? log = null;
        Check(replica.ToString(), () =>
        {
            var replay = new JournalReplay(replica.Self);
            foreach (var stored in EventsOf(replica.RecordsId))
            {
                var record = StorageEnvelope.Read(stored.Payload.Bytes) as JournalRecord
                    ?? throw new CorruptJournalException($"Event {stored.SequenceNr} is not a journal record.");
                replay.Add(record.Read());
            }

            log = new StoredLog(
                replay.Finish(), replay.Group, replay.HardState.Term.Value, replay.Records, replay.Last, replay.RecoveryFence);
        });
        return log;
    }

    /// <summary>Runs a check, and records its failure as a problem of the subject.</summary>
    public void Check(string subject, Action check)
    {
        _cancellation.ThrowIfCancellationRequested();
        try
        {
            check();
        }
        catch (Exception failure) when (failure
            is InvalidDataException or RefusedException or CorruptJournalException or SerializationException or IOException)
        {
            var problem = $"{subject}: {WithOwnPath(failure.Message)}";
            if (!_problems.Contains(problem))
                _problems.Add(problem);
        }
    }

    public void Dispose()
    {
        _journal?.Dispose();
        _copy?.Delete(recursive: true);
        _lock?.Dispose();
    }

    private string WithOwnPath(string message) => _copy is null ? message : message.Replace(_copy.FullName, Path, StringComparison.Ordinal);

    private void Open()
    {
        Lock();
        Format = FormatOf(Path);
        _journal = Format == JournalFormat.Segments ? new JournalFolder(Path, PhysicalDisk.Instance).ReadSegments() : OpenCopy();
        _problems.AddRange((_journal as SegmentJournal)?.Problems ?? []);
        Replicas =
            [.. FindReplicas().OrderBy(static replica => replica.SortKey).ThenBy(static each => each.Member, StringComparer.Ordinal)];
    }

    private JournalFile OpenCopy()
    {
        var journal = System.IO.Path.Combine(Path, JournalName);
        _copy = Directory.CreateTempSubdirectory("smr-inspect-");
        var copy = System.IO.Path.Combine(_copy.FullName, JournalName);
        foreach (var suffix in JournalSuffixes.Where(suffix => Paths.IsFile(journal + suffix)))
        {
            // Unlike File.Copy, this does not carry over the permissions of a read-only original.
            using var source = File.OpenRead(journal + suffix);
            using var destination = PrivateFiles.Create(copy + suffix);
            source.CopyTo(destination);
        }

        return JournalFile.Open(copy, isChecked: true, PhysicalDisk.Instance);
    }

    /// <summary>Takes a shared lock, which fails while a node runs and keeps one from starting meanwhile.</summary>
    private void Lock()
    {
        var file = System.IO.Path.Combine(Path, "lock");
        try
        {
            _lock = Paths.IsFile(file) ? PrivateFiles.Open(file, FileMode.Open, FileAccess.Read, FileShare.Read) : null;
        }
        catch (IOException)
        {
            throw new CommandException(ExitCode.Refused, $"{Path} is in use. Stop its node, or ask the running node with smr status.");
        }
    }

    private List<StoredReplica> FindReplicas()
    {
        var replicas = new List<StoredReplica>();
        foreach (var id in Ids.Where(static id => id.StartsWith(IdPrefix, StringComparison.Ordinal)).OrderBy(static id => id.Length))
        {
            if (replicas.Exists(replica => replica.RecordsId == id))
                continue;
            Check(id, () =>
            {
                if (_journal!.Read(id, 1, long.MaxValue, 1) is [var first]
                    && StorageEnvelope.Read(first.Payload.Bytes) is StorageIdentity read)
                {
                    var (group, self) = read.Read();
                    replicas.Add(new StoredReplica(group, id[Math.Min(id.Length, IdPrefix.Length + group.Length + 1)..], self));
                }
            });
        }

        return replicas;
    }
}

/// <summary>A replica that has data in a folder.</summary>
internal sealed record StoredReplica(string Group, string Member, Identity Self)
{
    /// <summary>The settings from which the replica's persistence ids are derived.</summary>
    public GroupSettings Settings { get; } = new() { Name = Group, NodeName = Member };

    public string RecordsId => field ??= JournalIds.Records(Settings, Self.Storage);

    /// <summary>Orders the shards of a region by number.</summary>
    public (string, int, string) SortKey => (Group.Split('.')[0], Group.Length, Group);

    public override string ToString() => $"Group {Group}, member {Member}";
}

/// <summary>The state that a replica's journal records describe.</summary>
/// <param name="State">The snapshot pointer and the entries after it; null if there are no records.</param>
/// <param name="Group">The group's id; null if there are no records.</param>
/// <param name="Term">The replica's current term.</param>
/// <param name="Records">The number of records.</param>
/// <param name="LastRecord">The number of the last record.</param>
/// <param name="RecoveryFence">The replica's promise to a recovery, if it has made one.</param>
internal sealed record StoredLog(
    RecoveredState? State, GroupId? Group, long Term, long Records, long LastRecord, RecoveryFence RecoveryFence);
