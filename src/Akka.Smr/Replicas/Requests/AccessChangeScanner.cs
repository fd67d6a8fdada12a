using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Tells whether the permissions in a replica's state may be outdated by what that replica has stored. After a crash, the state is that of
/// the last snapshot until a leader commits the log again. An entry is durable before it is applied, so the log still holds every change
/// that the replica has enforced. Each entry is examined at most once, and only when a query asks.
/// </summary>
internal sealed class AccessChangeScanner(IReplicaIncarnation incarnation, AccessChangeFilter filter)
{
    private EntryId _scanned;
    private LogIndex _lastChange;

    // True until a replica that has started without entries has reached a cut of its standby site.
    private bool _awaitsFirstCut = incarnation.Core.LastEntry.Index == LogIndex.Zero;
    private long? _firstCut;

    /// <summary>Returns true if the replica has no state yet, or if its log has a change of permissions after an index.</summary>
    /// <param name="applied">The last index that the state reflects.</param>
    public bool MayBeOutdated(LogIndex applied) => !HasState(applied) || LastChangeAfter(applied) > applied;

    /// <summary>A new replica receives an old snapshot and replays the log, and so passes through permissions that were replaced.</summary>
    private bool HasState(LogIndex applied)
    {
        var awaitsSnapshot = applied < incarnation.Core.LogBase.Index;
        if (applied == LogIndex.Zero || awaitsSnapshot)
            return false;

        // A log that has the member's own admission also has all earlier changes.
        if (!incarnation.IsCopy)
        {
            _awaitsFirstCut = false;
            return incarnation.OwnGroup != default;
        }

        _firstCut ??= incarnation.Host.Site.Cut?.Find(incarnation.Host.Settings.Name)?.Index;
        return !_awaitsFirstCut || applied.Value >= _firstCut;
    }

    private LogIndex LastChangeAfter(LogIndex applied)
    {
        var core = incarnation.Core;

        // If the last scanned entry was replaced, any unapplied entry before it may have been replaced too.
        if (core.IdAt(_scanned.Index) != _scanned)
            (_scanned, _lastChange) = (EntryId.Zero, LogIndex.Zero);
        foreach (var entry in core.Read(LogIndex.Max(_scanned.Index, applied).Next, core.LastEntry.Index, int.MaxValue).Span)
        {
            if (IsChange(KeyedPayload.CommandOf(CommandOf(entry))))
                _lastChange = entry.Index;
        }

        _scanned = core.LastEntry;
        return _lastChange;
    }

    private bool IsChange(ReadOnlyMemory<byte> payload) =>
        UserPayload.TypeOf(payload.Span) is var (serializer, manifest) && serializer == filter.Serializer
        && filter.Matches(manifest, payload[UserPayload.HeadOf(payload.Span).Length..]);

    private static ReadOnlyMemory<byte> CommandOf(Entry entry)
    {
        var kind = entry.Kind.Unchecked;
        if (kind == EntryKind.Command || kind == EntryKind.VettedCommand)
            return entry.Payload;
        var isInSession = kind == EntryKind.SessionCommand || kind == EntryKind.VettedSessionCommand;
        return isInSession && SessionCommand.TryDecode(entry.Payload, out var command) ? command.Body : default;
    }
}
