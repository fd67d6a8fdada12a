using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Replicas.Copies;

/// <summary>
/// Finds out whether this replica runs on a copy of a member's storage, and answers the same question for others. Storage that was last
/// used at another address has either moved or been copied. So before the replica runs a core or a state machine, and before it gives any
/// stored address to a proxy, it asks that address. It keeps asking until the group has recorded its new one.
/// </summary>
/// <param name="host">The replica.</param>
/// <param name="describe">Returns the replica's identity, group and log, as far as they are known.</param>
/// <param name="stop">Stops the replica until its process is restarted.</param>
/// <param name="fail">Ends the incarnation after a failure of its storage.</param>
internal sealed class CopyCheck(ReplicaContext host, Func<SurvivorReport> describe, Action<string> stop, Action<string> fail)
{
    private readonly StoredRefusal _refusal = new(host);
    private StoredAddresses _stored = new(null, []);

    // The member and group of the storage, once the journal has been read.
    private Member? _self;
    private GroupId _group;

    // The old address, and the listed ones that differ from the configuration. Empty once the check is over.
    private List<Address> _asked = [];
    private Action? _proceed;
    private int _unanswered;
    private int _incarnation;

    // The address of the member that this replica, or its cluster, is a copy of; null unless the replica has stopped for that.
    private string? _originalAt;

    // The end of the log at the start, which a stored refusal is compared with.
    private LogIndex _startedWith;

    // Storage at its recorded address looks for a refusal only when a member doubts that address, so a usual start reads nothing.
    private bool _hasReadRefusal;

    /// <summary>False with slots; see <see cref="StoredRefusal"/>.</summary>
    private bool StoresRefusal => host.Settings.Slot is null;

    /// <summary>Calls <paramref name="proceed"/> unless the storage is a copy: at once if it has not moved.</summary>
    public void Start(StartupResult startup, Action<StartupResult> proceed)
    {
        (_self, _group, _stored) = (host.MemberEntryOf(startup.Self), startup.Group, StoredAddresses.Of(startup));
        var isRemote = StoredAddresses.AddressOf(_self) is not null;

        // The takeover of a slot from a node that has used the same database is a plain restart.
        var hasMoved = isRemote && _stored.Own?.ToString() is { } stored && stored != host.Address
            && !host.Settings.FencedNodes.Contains(stored);

        // A former member may not remember its own address. It would still lead proxies to the members.
        var mayHaveMoved = hasMoved || (isRemote && _stored.Own is null && !host.Site.HasCopies);
        _asked = mayHaveMoved ? [.. _stored.ListedElsewhere(host.Settings.Members, host.Settings.NodeName)] : [];
        if (hasMoved)
            _asked.Add(_stored.Own!);

        // A repair has discarded the members, and replays configurations that may have the addresses of a source.
        host.MayBeClone = host.IsRefilling
            ? host.MayBeClone || startup.MayBeClone
            : (hasMoved || startup.MayBeClone) && _stored.HasUnlisted(host.Settings.Members, startup.Self);
        host.Peers.HasMoved |= hasMoved || host.MayBeClone || host is { IsRefilling: true, Settings.Region.Length: 0 };

        _startedWith = startup.State.Entries is [.., var entry] ? entry.Index : startup.State.Snapshot?.Id.Index ?? LogIndex.Zero;
        _hasReadRefusal = hasMoved;
        if (_asked.Count == 0 || _unanswered > AddressProbes.Count || !startup.IsBootstrapDurable)
        {
            _proceed = null;
            proceed(startup);
            Probe();
            return;
        }

        Action waiting = () => proceed(startup);
        (_proceed, _unanswered) = (waiting, 0);
        host.Announce(
            LogLevel.InfoLevel,
            $"member {host.Settings.NodeName} has other addresses in its storage than in its settings, and checks that it is no copy.");
        if (!hasMoved)
        {
            Probe();
            return;
        }

        ReadRefusal(ifNone: Probe);
    }

    /// <summary>Abandons a start that is waiting for the check.</summary>
    public void OnIncarnationEnded() => (_proceed, _hasReadRefusal, _incarnation) = (null, true, _incarnation + 1);

    /// <summary>Returns true if the message needs no further handling. It must see every message of the replica first.</summary>
    public bool TryHandle(object message)
    {
        switch (message)
        {
            case GetIdentity { Copy: { } copy, MemberAt: { } originalAt } report when report.GroupName == host.Settings.Name:
                if (_originalAt is null)
                    host.MovedPeers.OnCopyReported(copy.Identity, originalAt);
                return true;
            case GetIdentity { IsAddressCheck: true } request when request.GroupName == host.Settings.Name:
                Answer();
                if (!_hasReadRefusal && _self is not null)
                    ReadRefusal(ifNone: null);
                return true;
            case BootstrapHello hello when hello.GroupName == host.Settings.Name:
                return OnHello(hello);
            case GroupExists { MemberAt: { } memberAt } notice:
                // Version 1.2.0 can take a moved member for a copy of itself, and that notice may precede its own refusal.
                // A node that was seen to hold a slot uses this very database.
                if (memberAt != host.Address && !host.Settings.FencedNodes.Contains(memberAt))
                    OnRefused(notice, memberAt);
                return true;
            case Signal.ProbeDue:
                Probe();
                return true;
            case SnapshotStoreCall.Answered answer:
                _refusal.OnAnswered(answer);
                return true;
            case MovedPeers.Signal.ProbeDue:
                host.MovedPeers.Probe();
                return true;
            default:
                return host.Copies.TryRefuse(message);
        }
    }

    private void ReadRefusal(Action? ifNone)
    {
        var (storage, incarnation) = (_self!.Identity.Storage, _incarnation);
        var id = _refusal.IdOf(storage);
        _hasReadRefusal = true;
        if (!StoresRefusal)
        {
            ifNone?.Invoke();
            return;
        }

        _refusal.Load(storage, _startedWith, (originalAt, failure) =>
        {
            if (incarnation != _incarnation)
                return;
            if (failure is not null)
            {
                fail($"Cannot read {id} from the snapshot store, which tells whether this storage was refused as a copy: {failure}");
            }
            else if (originalAt is not null)
            {
                Stop(
                    originalAt,
                    $"The storage at {host.Address} was refused at an earlier start, as a copy of the member at {originalAt}. If both "
                    + $"nodes use the same database, it is no copy: stop the other node, delete the snapshot {id}, and restart this one. "
                    + "Otherwise it is outdated.");
            }
            else
            {
                ifNone?.Invoke();
            }
        });
    }

    private void Probe()
    {
        if (_originalAt is not null)
        {
            _refusal.RetrySave();
            Report();
            return;
        }

        // The last probe has had its time when the next one is due.
        if (_asked.Count > 0 && ++_unanswered > AddressProbes.Count && _proceed is { } proceed)
        {
            _proceed = null;
            proceed();
        }

        if (_proceed is null && _asked.Count > 0 && !IsAtUnrecordedAddress(describe()))
            _asked = [];
        foreach (var address in _asked)
            host.Peers.RefAt(address).Tell(new GetIdentity(host.Settings.Name) { IsAddressCheck = true }, host.Me);
        if (_asked.Count > 0)
            host.Timers.StartSingleTimer(Signal.ProbeDue, AddressProbes.Interval(host.Settings));
    }

    /// <summary>Answers in every state, because a member that is restarting or has a fault has not moved.</summary>
    private void Answer()
    {
        var own = describe();
        var (self, group) = own.Self.Identity.Storage != default ? (own.Self, own.Group) : (_self, _group);
        if (self is null && own.Stage == SurvivorStage.Starting && host.Health.Fault == ReplicaFault.None)
            self = own.Self;
        if (self is not null)
            host.Sender.Tell(new BootstrapHello(host.Settings.Name, self, MayBootstrap: false, group) { MemberAt = _originalAt }, host.Me);
    }

    private bool OnHello(BootstrapHello hello)
    {
        var from = host.Sender.Path.Address;
        var wasAsked = host.MovedPeers.OnHello(hello);
        if (_asked.Contains(from))
        {
            wasAsked = true;
            OnAnswer(hello, from);
        }

        // The membership protocol must not take an answer for the hello of a replica that looks for its group.
        return hello.MemberAt is not null || hello.Self.Identity.Storage == default
            || (wasAsked && hello.Group != default && hello.Group != _group);
    }

    private void OnAnswer(BootstrapHello hello, Address from)
    {
        var self = _self!.Identity;
        if (hello.IsFrom(self))
        {
            Stop(from.ToString(), $"The storage at {host.Address} is a copy: {host.Settings.NodeName} runs on the same storage at {from}.");
        }
        else if (hello is { MemberAt: { } originalAt } && hello.Self.Id != self.Member
            && _stored.Members.Any(member => member.Identity == hello.Self.Identity && MemberNames.AddressOf(member) == originalAt))
        {
            Stop(
                _stored.Own?.ToString() ?? originalAt,
                $"The node at {host.Address} is part of a clone: its member list has {MemberNames.NameOf(hello.Self)} at {from}, which is "
                + $"a copy of the member at {originalAt}.");
        }
        else if (hello.MayBeFrom(self) && _proceed is not null)
        {
            _unanswered = 0;
        }
    }

    /// <summary>
    /// Handles a member's notice that it takes another process for this member. Two members may disagree, and only one of the two processes
    /// must stop. That is the one whose address the configuration does not have.
    /// </summary>
    private void OnRefused(GroupExists notice, string memberAt)
    {
        if (_originalAt is not null || describe() is not { Configuration: { } configuration } own || own.Group != notice.Group)
            return;
        var from = host.Sender.Path.Address;
        var isOutdated = notice.RecordedAt.Value > own.CommitIndex
            && configuration.Members.ToArray().Any(member => from.Equals(host.Peers.CurrentAddressOf(member.Identity)));
        if (isOutdated || IsAtUnrecordedAddress(own))
        {
            _stored = _stored with { Members = configuration.Members.ToArray() };
            Stop(memberAt, $"The storage at {host.Address} is a copy: the group has {host.Settings.NodeName} at {memberAt}.");
        }
        else if (AddressCache.TryParse(memberAt, out var other))
        {
            host.Peers.OnRefusedBy(from);
            host.Copies.Record(own.Self.Identity, other, host.Address);
        }
    }

    private bool IsAtUnrecordedAddress(SurvivorReport own) =>
        own.Configuration?.Find(own.Self.Identity) is { } member && MemberNames.AddressOf(member) != host.Address;

    private void Stop(string originalAt, string finding)
    {
        var last = describe().Last.Index;
        (_originalAt, _asked, _proceed) = (originalAt, [], null);
        stop(
            $"{finding} This replica has stopped, and keeps its data. If both nodes use the same database, it is the member's only "
            + "storage: delete nothing, and stop one of the two nodes. Otherwise stop this node, and delete the copy. To move a member, "
            + "stop its node before you copy its storage. To clone a cluster, restore a backup into empty storage. If your "
            + "platform starts a node's successor before it stops the node, turn follow-cluster on, in one rollout that stops each "
            + "node first. From then on, a successor waits.");
        if (_self is not null && StoresRefusal)
            _refusal.Save(_self.Identity.Storage, last > _startedWith ? last : _startedWith, originalAt);
        Report();
    }

    /// <summary>Keeps the members informed that this replica is a copy.</summary>
    private void Report()
    {
        var report = new GetIdentity(host.Settings.Name) { Copy = _self, MemberAt = _originalAt };
        foreach (var address in _stored.Members.Select(StoredAddresses.AddressOf).OfType<Address>())
        {
            if (address.ToString() != host.Address)
                host.Peers.RefAt(address).Tell(report, host.Me);
        }

        host.Timers.StartSingleTimer(Signal.ProbeDue, host.Settings.Raft.ElectionTimeoutMax);
    }

    private enum Signal
    {
        ProbeDue,
    }
}
