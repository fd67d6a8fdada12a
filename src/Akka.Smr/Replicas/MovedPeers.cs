using Akka.Actor;
using Akka.Smr.Model;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas;

/// <summary>
/// Decides whether this replica follows a member to a new address. Messages from the new address are dropped while the old one is asked
/// for its identity. If the member answers there, the sender is a copy. If it is silent for an election timeout, the member has moved.
/// </summary>
/// <remarks>
/// A process that was refused, or that the group has left for another, has missed votes and acknowledgements. It is never followed, even
/// if the other one stops. A process is recognized by the uid of its replica actor.
/// With slots, this node's database decides instead: the replica follows a slot's holder, and no other sender.
/// </remarks>
internal sealed class MovedPeers(ReplicaContext host)
{
    private const int MaxRemembered = 64;

    private readonly List<Claim> _claims = [];
    private readonly List<(Identity Member, Address Address, long Process)> _refused = [];
    private GroupId _group;
    private LogIndex _configuredAt;

    /// <summary>Records the group and the index of its active configuration.</summary>
    public void OnConfigurationChanged(GroupId group, LogIndex since) => (_group, _configuredAt) = (group, since);

    /// <summary>Returns true if the sender of the current message may act as this member.</summary>
    /// <param name="member">The identity that the message names.</param>
    /// <param name="isLeader">True for the known leader. The outdated addresses that it replicates to a new member do not count.</param>
    public bool Admit(Identity member, bool isLeader)
    {
        // A replica that has discarded its log has only its member list to tell its group from a clone.
        var current = host.IsRefilling ? host.Peers.NodeOf(member) : host.Peers.CurrentAddressOf(member);
        var address = host.Sender.Path.Address;
        if (address.Host is not null && current is not null && !current.Equals(address)
            && !(isLeader && address.Equals(host.Peers.ObservedAddressOf(member))) && !HoldsSlot(member, address.ToString()))
            return AdmitFromNewAddress(member, address, current);
        foreach (var claim in _claims)
        {
            if (claim.Member == member)
                claim.Unanswered = 0;
        }

        host.Copies.Forget(address);
        return true;
    }

    /// <summary>Handles a hello, and returns true if its sender was asked for one.</summary>
    public bool OnHello(BootstrapHello hello)
    {
        var from = host.Sender.Path.Address;
        foreach (var claim in _claims)
            claim.HasSenderAnswered |= claim.Address.Equals(from) && hello.IsFrom(claim.Member);
        var claims = _claims.FindAll(claim => from.Equals(host.Peers.NodeOf(claim.Member)));
        foreach (var claim in claims)
        {
            // The leader may have recorded the new address while this replica was still asking.
            if (claim.Address.Equals(from))
                _claims.Remove(claim);
            else if (hello.IsFrom(claim.Member))
                OnMemberAnswered(claim, from);
            else
                claim.Unanswered = hello.MayBeFrom(claim.Member) ? 0 : Math.Max(claim.Unanswered, AddressProbes.Count);
        }

        return claims.Count > 0;
    }

    /// <summary>Handles the report of a replica that has stopped as a copy. This replica may have taken it for the member.</summary>
    public void OnCopyReported(Identity member, string originalAt)
    {
        if (host.Peers.CurrentAddressOf(member) is null)
            return;
        _refused.RemoveAll(refused => refused.Member == member && refused.Address.ToString() == originalAt);
        host.Copies.Record(member, host.Sender.Path.Address, originalAt);
    }

    /// <summary>Asks both addresses again. Once a member has been silent at its old one, its answer from the new one is admitted.</summary>
    public void Probe()
    {
        _claims.RemoveAll(claim =>
            ++claim.Unanswered > 2 * AddressProbes.Count || claim.Address.Equals(host.Peers.NodeOf(claim.Member)));
        foreach (var claim in _claims)
        {
            Ask(host.Peers.NodeOf(claim.Member)!);

            // The first request may have been lost, and a refused process must stop before its answer could be admitted.
            Ask(claim.Address);
        }

        ScheduleProbe();
    }

    /// <summary>Returns true if this node's own database names that address as the member's. A former holder is fenced.</summary>
    public bool HoldsSlot(Identity member, string address) => SlotOf(member)?.Holder == address;

    /// <summary>Returns null also for a member that has not opted in yet, or whose slot is beyond this node's size.</summary>
    private SlotStatus? SlotOf(Identity member) => host.Settings.Slot is null
        ? null
        : FollowReports.Of(host.Context.System).Find(host.Settings.Owner)!.Slots
            .FirstOrDefault(slot => slot.Member == host.Peers.NameOf(member.Member));

    private bool AdmitFromNewAddress(Identity member, Address address, Address current)
    {
        // A coalesced heartbeat or a snapshot chunk does not show its process.
        var process = PeerDirectory.ProcessOf(host.Sender);
        var refused = address.Equals(host.Peers.ConfiguredAddressOf(member))
            ? -1
            : _refused.FindIndex(one => one.Member == member && one.Address.Equals(address));
        if (refused >= 0 && _refused[refused].Process == process)
        {
            Notify(member, host.Sender, current);
            return false;
        }

        var claim = _claims.Find(one => one.Member == member && one.Address.Equals(address));
        if (claim is null && _claims.Count < MaxRemembered)
        {
            _claims.Add(claim = new Claim(member, host.Sender));
            Ask(current);

            // The sender then looks for a stored refusal, and stops before it could be followed.
            Ask(address);
        }

        if (claim is not null && process != 0)
            claim.Sender = host.Sender;
        if (claim is not { Unanswered: >= AddressProbes.Count } || (refused >= 0 && process == 0) || SlotOf(member) is not null)
        {
            ScheduleProbe();
            return false;
        }

        _claims.RemoveAll(one => one.Member == member);
        Remember(member, current, host.Peers.ProcessOf(member));
        host.Copies.Forget(address);
        return true;
    }

    /// <summary>
    /// With slots, either process may be a former holder, which can send messages and hellos but answers no probe. So the sender is a copy
    /// only if it has answered too, and the database names the other address.
    /// </summary>
    private void OnMemberAnswered(Claim claim, Address current)
    {
        claim.Unanswered = 0;
        if (host.Settings.Slot is null || (claim.HasSenderAnswered && HoldsSlot(claim.Member, current.ToString())))
            Refuse(claim, current);
        else if (++claim.MemberAnswers > AddressProbes.Count)
            _claims.Remove(claim);
    }

    private void Refuse(Claim claim, Address current)
    {
        _claims.Remove(claim);
        Remember(claim.Member, claim.Address, PeerDirectory.ProcessOf(claim.Sender));
        Notify(claim.Member, claim.Sender, current);
    }

    private void Remember(Identity member, Address address, long process)
    {
        // A process that has lost a slot may claim it again, and then reads what its successor has stored.
        if (process == 0 || host.Settings.Slot is not null)
            return;
        _refused.RemoveAll(one => one.Member == member && one.Address.Equals(address));
        if (_refused.Count >= MaxRemembered)
            _refused.RemoveAt(0);
        _refused.Add((member, address, process));
    }

    // The notice is addressed to the process that has sent the message, so it cannot stop a later one at that address.
    private void Notify(Identity member, IActorRef copy, Address current)
    {
        host.Copies.Record(member, copy.Path.Address, current.ToString());
        var notice = new GroupExists(host.Settings.Name, _group, LogIndex.Zero)
        {
            MemberAt = current.ToString(),
            RecordedAt = current.Equals(host.Peers.ConfiguredAddressOf(member)) ? _configuredAt : LogIndex.Zero,
        };
        if (PeerDirectory.ProcessOf(copy) != 0)
            copy.Tell(notice, host.Me);
    }

    private void Ask(Address address) =>
        host.Peers.RefAt(address).Tell(new GetIdentity(host.Settings.Name) { IsAddressCheck = true }, host.Me);

    private void ScheduleProbe()
    {
        if (_claims.Count > 0 && !host.Timers.IsTimerActive(Signal.ProbeDue))
            host.Timers.StartSingleTimer(Signal.ProbeDue, AddressProbes.Interval(host.Settings));
    }

    /// <summary>The next round of probes is due.</summary>
    internal enum Signal
    {
        ProbeDue,
    }

    /// <summary>A sender that names a member which this replica knows at another address.</summary>
    private sealed class Claim(Identity member, IActorRef sender)
    {
        public Identity Member => member;

        public IActorRef Sender { get; set; } = sender;

        public Address Address => Sender.Path.Address;

        /// <summary>The rounds of probes since the member was last heard at its old address.</summary>
        public int Unanswered { get; set; }

        /// <summary>The number of hellos from the member's old address.</summary>
        public int MemberAnswers { get; set; }

        public bool HasSenderAnswered { get; set; }
    }
}
