using System.Runtime.InteropServices;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Canonical;

namespace Akka.Smr.Replicas.Receipts;

/// <summary>
/// Logs receipts while this replica is the leader. Every replica keeps the hashes of its unconfirmed results, because it may become the
/// leader. A receipt needs no receipt, so an idle group writes nothing.
/// </summary>
internal sealed class ReceiptWriter(IReplicaIncarnation incarnation, QueryHandler queries) : ReplicaComponent
{
    /// <summary>The minimum time between two receipts, unless a read or a cut waits for one.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private const int MaxHashesPerEntry = 8192;

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly int _runtime = incarnation.Host.Health.Platform.Runtime;

    // The hashes of consecutive entries, starting at _first.
    private readonly List<uint> _hashes = [];
    private long _first;

    // The zero members in those results. There are at most two for each property of the application's messages.
    private readonly List<ZeroMember> _zeroMembers = [];

    // The last index that a receipt of this leadership covers.
    private long _loggedUpTo;

    // The last index whose receipt a read or a cut waits for.
    private long _awaitedUpTo;
    private TimeSpan _nextAt;
    private Term _switchedIn;
    private Term _pausedIn;
    private int _featureLevel;
    private bool _expectsReceipts;
    private bool _replicatesDecisions;
    private bool _isReady;
    private bool _isScheduled;

    /// <summary>True if commands that are not applied yet may need a receipt.</summary>
    public bool IsRecording => IsEnabled && !_replicatesDecisions && (_expectsReceipts || _switchedIn == incarnation.Core.Term);

    /// <summary>True while some results must not be recorded, because another member may have to decide them.</summary>
    public bool IsHeld { get; set; }

    private bool IsEnabled => _host.Settings.DigestIntervalEntries > 0;

    // Changed results must not be recorded before their acceptance.
    private int Unlogged =>
        IsHeld || _host.Acceptance is not null ? 0 : (int)Math.Clamp(_first + _hashes.Count - 1 - _loggedUpTo, 0, _hashes.Count);

    private long LoggedInThisTerm => _isReady || _pausedIn == incarnation.Core.Term ? _loggedUpTo : 0;

    private bool IsAwaited => Math.Max(_first, _loggedUpTo + 1) <= _awaitedUpTo;

    private ReplicaTimer HurryTimer => field ??= new(incarnation, LogWhenDue);

    private ReplicaTimer DueTimer => field ??= new(incarnation, OnDue);

    public override void OnLeaderReady() => (_isReady, _loggedUpTo) = (true, LoggedInThisTerm);

    public override void OnLeadershipLost() => (_isReady, _loggedUpTo) = (false, 0);

    /// <summary>Records the results of applied entries.</summary>
    public void Record(EntriesApplied applied)
    {
        (_expectsReceipts, _replicatesDecisions) = (applied.ExpectsReceipts, applied.Decisions.SwitchedAt > LogIndex.Zero);
        _featureLevel = applied.FeatureLevel;
        if (!applied.Hashes.IsEmpty)
        {
            var start = applied.UpTo.Value - applied.Hashes.Length + 1;
            if (_hashes.Count == 0)
                _first = start;
            while (_first + _hashes.Count < start)
                _hashes.Add(0);
            _hashes.AddRange(applied.Hashes.Span);
            foreach (var member in applied.ZeroMembers.Span)
            {
                if (!_zeroMembers.Contains(member))
                    _zeroMembers.Add(member);
            }
        }

        var confirmed = (int)Math.Clamp(applied.Confirmed.Value - _first + 1, 0, _hashes.Count);

        // A round of heartbeats tells the followers that an awaited receipt is committed, if no further entry will.
        if (confirmed > 0 && _isReady && _first <= _awaitedUpTo && applied.UpTo == incarnation.Core.LastEntry.Index)
            queries.Refresh();
        _hashes.RemoveRange(0, confirmed);
        _first += confirmed;
        if (_hashes.Count == 0)
            _zeroMembers.Clear();
    }

    /// <summary>Logs an empty receipt before the group's first command, so that every replica waits for that command's receipt.</summary>
    public void StartBefore(ReadOnlySpan<Proposal> proposals)
    {
        if (_expectsReceipts || _replicatesDecisions || !IsEnabled || _switchedIn == incarnation.Core.Term)
            return;
        foreach (var proposal in proposals)
        {
            if (!proposal.Kind.IsChecked)
                continue;
            Switch(ReceiptKind.Results);
            return;
        }
    }

    /// <summary>Makes a leader log the receipts of its committed entries as soon as they are applied.</summary>
    public void Hurry()
    {
        if (incarnation.Role != RoleKind.Leader)
            return;
        _awaitedUpTo = incarnation.Core.VisibleIndex.Value;
        if (Unlogged > 0)
            HurryTimer.Post();
    }

    /// <summary>Logs the outstanding receipt, or schedules it if the previous one is too recent.</summary>
    public void LogWhenDue()
    {
        if (_isReady && _expectsReceipts && !IsEnabled && _switchedIn != incarnation.Core.Term)
            Switch(ReceiptKind.End);
        if (!_isReady || Unlogged == 0)
            return;
        if (IsAwaited || (!_isScheduled && _host.Clock >= _nextAt))
            LogNow();
        if (!_isReady || _isScheduled || Unlogged == 0 || incarnation.HasEnded)
            return;
        _isScheduled = true;
        DueTimer.Start(_nextAt - _host.Clock);
    }

    /// <summary>Logs the outstanding receipt regardless of the interval, as before a leadership transfer.</summary>
    public void LogNow()
    {
        if (_isReady)
            LogUnlogged();
    }

    /// <summary>Logs the results after an index that earlier receipts cover. A paused leader needs that to become ready.</summary>
    public void LogAfter(LogIndex verified)
    {
        (_loggedUpTo, _pausedIn) = (Math.Max(verified.Value, LoggedInThisTerm), incarnation.Core.Term);
        LogUnlogged();
    }

    /// <summary>Proposes a receipt, and returns true if it has entered the log.</summary>
    public bool TryLog(byte[] receipt) => incarnation.TryLog(EntryKind.Receipt, receipt);

    private void LogUnlogged()
    {
        var maxBytes = _host.Settings.Raft.MaxCommandBytes;
        var zeroMembers = _zeroMembers.Take(maxBytes / 2 / ZeroMember.Bytes).ToArray();
        var runtime = LoggedRuntimes.ToLog(_runtime, _featureLevel);
        var limit = Math.Min(MaxHashesPerEntry, (maxBytes - Receipt.BytesBeforeHashes(zeroMembers.Length, runtime)) / sizeof(uint));
        while (incarnation.Role == RoleKind.Leader && Unlogged is > 0 and var unlogged)
        {
            _nextAt = _host.Clock + Interval;
            var (offset, count) = (_hashes.Count - unlogged, Math.Min(unlogged, limit));
            var hashes = CollectionsMarshal.AsSpan(_hashes).Slice(offset, count);
            if (!TryLog(Receipt.Encode(ReceiptKind.Results, _first + offset, hashes, zeroMembers, runtime)))
                return;
            _loggedUpTo = _first + offset + count - 1;
        }
    }

    private void OnDue()
    {
        _isScheduled = false;
        LogWhenDue();
    }

    private void Switch(ReceiptKind kind)
    {
        if (TryLog(Receipt.Encode(kind)))
            _switchedIn = incarnation.Core.Term;
    }
}
