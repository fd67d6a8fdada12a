using System.Globalization;
using Akka.Actor;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Storage.Tables;

/// <summary>
/// The table files of one replica: its own file, and the side file of a copy. Invariant: if the journal refers to a
/// <see cref="Protocol.Records.TableMarker"/>, one of them has a checkpoint at or after that snapshot's entry. A file that the journal does
/// not refer to in this way is never read, because an interrupted recovery or restore may have left it.
/// </summary>
internal sealed class TableFiles(ITableStorage storage, GroupSettings settings, GroupId group, StorageId owner) : IDisposable
{
    private readonly string _name = string.Create(
        CultureInfo.InvariantCulture, $"{PrefixOf(settings, owner)}{group.Id.ToString("N")[..8]}-{group.Epoch}");

    private ITableFile? _file;
    private ITableView? _view;
    private TableCopy? _copy;

    /// <summary>The checkpoint in the replica's file; null if the file is not open, or cannot be used.</summary>
    public TableSummary? Summary { get; private set; }

    /// <summary>The cause for which the replica's file is unusable; null if none is known.</summary>
    public string? Damage { get; set; }

    /// <summary>The replica's file. It is open if there is a <see cref="Summary"/>.</summary>
    public ITableFile File => _file!;

    /// <summary>The state machine's view of the file.</summary>
    public ITableView View => _view ??= File.OpenView();

    /// <summary>Follows the rows that checkpoints change while a scrub reads the file; otherwise null.</summary>
    public RowObserver? Observer { get; set; }

    public string Name => _name;

    public SpillFiles Spills => field ??= new(storage, _name, OpenFile);

    /// <inheritdoc cref="ITableFile.HasRemovedValues" />
    public bool HasRemovedValues => _file is { HasRemovedValues: true };

    /// <summary>True if there is a side file, which may have rows of an older checkpoint.</summary>
    public bool HasCopy => storage.List().Contains(CopyName);

    private string CopyName => _name + "-copy";

    /// <summary>Deletes a storage id's files of a group, in all its epochs.</summary>
    public static void DeleteAll(ITableStorage storage, GroupSettings settings, StorageId owner)
    {
        foreach (var name in storage.List().Where(name => name.StartsWith(PrefixOf(settings, owner), StringComparison.Ordinal)))
            storage.Delete(name);
    }

    /// <summary>Returns true if a storage id has a file of the group.</summary>
    public static bool Exist(ITableStorage storage, GroupSettings settings, StorageId owner) =>
        storage.List().Any(name => name.StartsWith(PrefixOf(settings, owner), StringComparison.Ordinal));

    /// <summary>
    /// Returns the index of the newest checkpoint of a replica that does not run, which may be ahead of its log. Returns zero if it has
    /// none, and null if a file cannot be read.
    /// </summary>
    public static long? CheckpointOf(ActorSystem system, GroupSettings settings, GroupId group, StorageId owner)
    {
        if (TableStorages.Find(system, settings) is not { } storage)
            return 0;
        try
        {
            using var files = new TableFiles(storage, settings, group, owner);
            return storage.List().Intersect([files.Name, files.CopyName]).Select(files.IndexIn).DefaultIfEmpty().Max();
        }
        catch (Exception unreadable) when (unreadable is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Returns the name of a file of the group that belongs to another storage id; null if there is none.</summary>
    public static string? FindOfOtherOwner(ITableStorage storage, GroupSettings settings, StorageId owner) =>
        storage.List().FirstOrDefault(name => name.StartsWith($"{settings.Name}-", StringComparison.Ordinal)
            && name[(settings.Name.Length + 1)..].Split('-') is [{ Length: 16 } id, { Length: 8 }, _, ..] && id.All(char.IsAsciiHexDigit)
            && !name.StartsWith(PrefixOf(settings, owner), StringComparison.Ordinal));

    /// <summary>Deletes the files that belong to the group before a recovery, and the spill files of earlier incarnations.</summary>
    public void DeleteOtherEpochs()
    {
        foreach (var name in storage.List())
        {
            if (name.StartsWith(PrefixOf(settings, owner), StringComparison.Ordinal) && name != _name && name != CopyName)
                storage.Delete(name);
        }
    }

    /// <summary>Opens the file, after adopting a complete copy. Returns the root, or null if the checkpoint is older or unusable.</summary>
    public byte[]? Open(long minIndex)
    {
        Close();
        var copy = _copy ?? (storage.List().Contains(CopyName) ? OpenCopy() : null);
        var isComplete = copy?.Summary?.Index >= minIndex;
        if (isComplete && copy!.IsFull)
        {
            CloseCopy();
            storage.Replace(CopyName, _name);
            Damage = null;
        }

        if (Damage is not null || !storage.List().Contains(_name))
            return null;
        try
        {
            _file = OpenFile(_name);
            Summary = TableSummary.Of(_file);
            if (isComplete && !copy!.IsFull)
                Merge(copy);
            return Summary?.Index >= minIndex ? Checkpoints.RootOf(_file) : null;
        }
        catch (InvalidDataException corrupt)
        {
            Close();
            Damage = corrupt.Message;
            return null;
        }
    }

    public void Write(TableCheckpoint checkpoint)
    {
        if (checkpoint.IsFirst)
        {
            DeleteFile();
            _file = OpenFile(_name);
        }

        Spills.DeleteBefore(checkpoint.Generation);
        var changes = Spills.ChangesOf(checkpoint.Changes);
        TableSummary? summary = null;
        File.Write(file => summary = Checkpoints.Write(
            file, changes, checkpoint.At, checkpoint.Root, checkpoint.FoundsGroup ? 0 : settings.Tables.KeptCheckpoints, Observer));
        Summary = summary;
    }

    /// <summary>Returns the copy in progress, or starts one. It has only the changes if the replica's file can serve as its base.</summary>
    public TableCopy Copy(bool mustBeFull)
    {
        var copy = _copy ?? OpenCopy(mustBeFull);
        if (copy.IsFull || (!mustBeFull && Summary?.Index >= copy.Base))
            return copy;
        DeleteCopy();
        return OpenCopy(mustBeFull);
    }

    /// <inheritdoc cref="ITableFile.Scrub" />
    public void Scrub()
    {
        if (HasRemovedValues)
            File.Scrub();
    }

    public void DeleteCopy()
    {
        CloseCopy();
        storage.Delete(CopyName);
    }

    public void DeleteFile()
    {
        Close();
        storage.Delete(_name);
        Damage = null;
    }

    public void Dispose()
    {
        Close();
        CloseCopy();
        Spills.Dispose();
    }

    private static string PrefixOf(GroupSettings settings, StorageId owner) =>
        string.Create(CultureInfo.InvariantCulture, $"{settings.Name}-{owner.Value:x16}-");

    private ITableFile OpenFile(string name)
    {
        var file = storage.Open(name, CacheBytes());
        file.LimitCache(CacheBytes);
        return file;

        long CacheBytes() => TableMemory.OfProcess.CacheBytes(settings);
    }

    private long IndexIn(string name)
    {
        using var file = OpenFile(name);
        return TableSummary.Of(file)?.Index ?? 0;
    }

    private TableCopy OpenCopy(bool mustBeFull = false)
    {
        try
        {
            return _copy = new TableCopy(OpenFile(CopyName), mustBeFull ? null : Summary);
        }
        catch (InvalidDataException)
        {
            storage.Delete(CopyName);
            return _copy = new TableCopy(OpenFile(CopyName), null);
        }
    }

    private void Merge(TableCopy copy)
    {
        if (copy.Summary is { } target && Summary?.Index >= copy.Base && Summary.Index < target.Index)
        {
            TableSummary? merged = null;
            File.Write(file =>
            {
                merged = Checkpoints.Write(file, copy.Changes, target.At, copy.Root, settings.Tables.KeptCheckpoints);
                if (merged.Sum != target.Sum)
                    throw new InvalidDataException("The rows differ from those of the member whose changes were copied.");
            });
            Summary = merged;
        }

        DeleteCopy();
    }

    private void Close()
    {
        _file?.Dispose();
        (_file, _view, Summary) = (null, null, null);
    }

    private void CloseCopy()
    {
        _copy?.Dispose();
        _copy = null;
    }
}
