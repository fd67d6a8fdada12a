using System.Text;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>
/// Decides, while a snapshot is restored, whether the changes since it was written rule that out. It deserializes nothing. A change stops
/// the replica only if it breaks every object of a type, and the snapshot has such an object. For a state on disk, any row counts as one.
/// Other changes are warnings, because a description does not tell which values are stored.
/// </summary>
/// <param name="changes">The differences between the snapshot's types and the running code's.</param>
/// <param name="definition">The state machine that restores the snapshot.</param>
/// <param name="warnOnce">Logs a warning once for the node.</param>
internal sealed class SnapshotTypeCheck(List<TypeChange> changes, MachineDefinition definition, Action<string> warnOnce)
{
    // Hyperion precedes each object's type name with the name's length as an int32, whose last byte is zero.
    private readonly (TypeChange Change, byte[] Name)[] _misread =
    [
        .. from change in changes
           where IsMisread(change)
           let name = TypeReferences.PartsOf(change.Broken!.StoredName)
           select (change, Encoding.UTF8.GetBytes($"\0{name.Definition}{(name.Definition == name.FullName ? ',' : '[')}")),
    ];

    /// <summary>Throws <see cref="UnknownVersionException"/> if a frame has an object that would be read wrongly.</summary>
    /// <param name="frame">The scheduled work, or a part of the state.</param>
    /// <param name="isState">True for a part of the state.</param>
    public void Inspect(ReadOnlySpan<byte> frame, bool isState)
    {
        // Hyperion writes a number instead of the name of a type that its settings list as known.
        var isObject = isState && definition.HostedEntity is null && !frame.SequenceEqual(UserPayload.NullPayload);
        foreach (var (change, name) in _misread)
        {
            if ((isObject && change is { AffectsAll: true, Root.Role: StoredRoot.State }) || frame.IndexOf(name) >= 0)
                throw Refusal(change);
        }
    }

    /// <summary>Judges the aggregates and rows, which the restore has not read, and logs the remaining changes.</summary>
    public void Complete(bool isOnDisk)
    {
        if (changes.Find(change => (change.AffectsAll || (isOnDisk && IsMisread(change))) && HasUnreadData(change.Root!)) is { } fatal)
            throw Refusal(fatal);

        // A logged command whose handler is missing stops its replay, and all others may be removed.
        foreach (var change in changes)
        {
            if (change is not { IsRemoval: true, Root.Role: StoredRoot.Command or StoredRoot.Query })
                warnOnce($"a snapshot was written with other types, which may affect stored data. {change.Message}");
        }
    }

    // A type that is gone gives no wrong value: its reader fails.
    private static bool IsMisread(TypeChange change) => change is { Broken.Format: TypeShape.Hyperion, IsRemoval: false };

    private static UnknownVersionException Refusal(TypeChange change) => new($"its stored data has other types. {change.Message}");

    private bool HasUnreadData(StoredRoot root) => root.Table is { } table
        ? StoredTables.HasRows(definition.Rows!, table)
        : root.Role == StoredRoot.State && definition.HasEntities?.Invoke() == true;
}
