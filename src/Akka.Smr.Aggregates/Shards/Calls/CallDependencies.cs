using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Shards.Calls;

/// <summary>
/// Keeps a shard's <see cref="CallRecords"/>. Each fork of another group has its own position, so that a call after a restore cannot hide
/// one that the restore has lost. The positions stay when slices move, because a backup keeps every shard that has had data.
/// </summary>
internal sealed class CallDependencies
{
    private readonly Dictionary<(string Group, bool IsActor, long Fork), GroupPosition> _dependencies = [];
    private readonly Dictionary<(string Group, bool IsActor, long Fork), GroupPosition> _accepted = [];

    /// <inheritdoc cref="CallRecords.IsComplete" />
    public bool IsComplete { get; set; }

    /// <summary>True if it has a position.</summary>
    public bool HasPositions => _dependencies.Count + _accepted.Count > 0;

    public void Add(GroupPosition position) => Raise(_dependencies, position);

    public void Accept(GroupPosition position) => Raise(_accepted, position);

    /// <summary>Removes the positions of a retired region or actor.</summary>
    public void Forget(string name)
    {
        foreach (var retired in _dependencies.Where(known => CallRecords.OwnerOf(known.Value) == name).ToList())
            _dependencies.Remove(retired.Key);
    }

    public CallRecords Describe() =>
        new() { Dependencies = InOrder(_dependencies), Accepted = InOrder(_accepted), IsComplete = IsComplete };

    public void Restore(CallRecords records)
    {
        _dependencies.Clear();
        _accepted.Clear();
        IsComplete = records.IsComplete;
        foreach (var position in records.Dependencies)
            Add(position);
        foreach (var position in records.Accepted)
            Accept(position);
    }

    private static void Raise(Dictionary<(string, bool, long), GroupPosition> positions, GroupPosition position)
    {
        var key = (position.Group, position.IsActor, position.Fork);
        if (!positions.TryGetValue(key, out var known) || known.Index < position.Index)
            positions[key] = position;
    }

    private static List<GroupPosition> InOrder(Dictionary<(string, bool, long), GroupPosition> positions) =>
        [.. positions.Values.OrderBy(static one => one.Group, StringComparer.Ordinal).ThenBy(static one => (one.IsActor, one.Fork))];
}
