using Akka.Actor;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Replicas;

/// <summary>
/// Where members are. Three sources, each better than the one before: the static list, the configuration in force, and the address
/// that a member last spoke from. None of them needs a formed cluster, so any majority works by itself. Any of them may be out of
/// date, when nodes come back at other addresses: so whoever has been silent for an election timeout is spoken to at all of its places.
/// A place that is somebody else's does no harm by that, for every message names group, member and disk, and no other one takes it.
/// Places are those of disks, and not of names: who comes back after its name was given to another disk does not draw the group's
/// messages to itself.
/// </summary>
internal sealed class PeerDirectory
{
    // Whoever speaks is remembered, members or not: but no more of them than any group has members, many times over.
    private const int MaxLines = 256;

    private readonly ExtendedActorSystem _system;
    private readonly MessageBatcher _post;
    private readonly string _group;
    private readonly Address _own;
    private readonly TimeSpan _silence;
    private readonly SortedDictionary<MemberId, string> _names = [];
    private readonly SortedDictionary<MemberId, Place> _listed = [];
    private readonly SortedDictionary<Identity, Line> _lines = new(Comparer<Identity>.Create(Compare));
    private Raft.Membership.Configuration? _configuration;

    public PeerDirectory(ExtendedActorSystem system, GroupSettings settings)
    {
        _system = system;
        _post = MessageBatcher.Of(system);
        _group = settings.Name;
        _own = system.Provider.DefaultAddress;
        _silence = settings.Raft.ElectionTimeoutMax;
        Relist(settings.Members);
    }

    /// <summary>The list, or a newer one than the replica has begun with.</summary>
    public void Relist(IReadOnlyList<MemberAddress> members)
    {
        foreach (var member in members)
        {
            var id = MemberNames.IdOf(member.Name);
            _names[id] = member.Name;
            if (AddressCache.TryParse(member.Address, out var address))
                _listed[id] = PlaceAt(address);
        }

        LookElsewhere();
    }

    /// <summary>A configuration is in force.</summary>
    public void Learn(Raft.Membership.Configuration configuration)
    {
        _configuration = configuration;
        foreach (var member in configuration.Members)
        {
            _names[member.Id] = MemberNames.NameOf(member);
            Learn(member.Identity, MemberNames.AddressOf(member));
        }

        LookElsewhere();
    }

    /// <summary>The cluster says where a member of that name is, which is worth as much as a line of the list.</summary>
    public void List(string name, Address address)
    {
        var id = MemberNames.IdOf(name);
        if (_configuration?.Members.ToArray().Any(member => member.Id == id) != true || (_listed.TryGetValue(id, out var known) && known.Address.Equals(address)))
            return;
        _listed[id] = PlaceAt(address);
        LookElsewhere();
    }

    /// <summary>A member spoke. Returns whether it is news that it does so from elsewhere than the configuration says.</summary>
    public bool Heard(Identity member, IActorRef from)
    {
        var address = from.Path.Address;
        if (address.Host is null)
            return false;
        if (!_lines.TryGetValue(member, out var line))
        {
            if (_lines.Count >= MaxLines)
                return false;
            _lines[member] = line = new Line();
        }

        var isKnown = line.IsHeardLast && line.Heard!.Address.Equals(address);
        if (!isKnown)
        {
            if (line.Heard?.Address.Equals(address) != true)
                line.Heard = PlaceAt(address);
            line.IsHeardLast = true;
            line.Elsewhere = ElsewhereOf(member, line);
        }

        // The time matters only to those who have several places, and this is done for each message.
        if (line.Elsewhere.Length > 0)
            line.HeardAt = _system.Scheduler.MonotonicClock;
        return !isKnown && line.Written is { } written && !written.Address.Equals(address);
    }

    /// <summary>Tells a member's replica something: where it spoke from of late, or else wherever it may be.</summary>
    public void Tell(Identity member, object message, IActorRef sender)
    {
        var line = _lines.GetValueOrDefault(member);
        var present = line?.Present ?? _listed.GetValueOrDefault(member.Member);
        if (present is not null)
            Tell(present, message, sender);
        if (line is not { Elsewhere.Length: > 0 } || _system.Scheduler.MonotonicClock - line.HeardAt < _silence)
            return;
        foreach (var place in line.Elsewhere)
            Tell(place, message, sender);
    }

    /// <summary>The replica of a member, or null if nobody knows where it is.</summary>
    public IActorRef? ReplicaOf(Identity member) => Find(member)?.Replica;

    /// <summary>The address of a member's node.</summary>
    public string? AddressOf(Identity member) => Find(member)?.Address.ToString();

    /// <summary>The name of a member.</summary>
    public string? NameOf(MemberId member) =>
        _names.TryGetValue(member, out var name) ? name : member == MemberId.None ? null : member.ToString();

    /// <summary>Who is at an address; a member of the configuration in force before anybody who was there once.</summary>
    public Identity MemberAt(Address address)
    {
        var members = _configuration is { } configuration ? configuration.Members : [];
        foreach (var member in members)
        {
            if (Find(member.Identity) is { } place && place.Address.Equals(address))
                return member.Identity;
        }

        foreach (var member in members)
        {
            if (_lines.TryGetValue(member.Identity, out var line) && line.Elsewhere.Any(place => place.Address.Equals(address)))
                return member.Identity;
        }

        foreach (var (member, line) in _lines)
        {
            if (line.Present is { } place && place.Address.Equals(address))
                return member;
        }

        return Identity.None;
    }

    /// <summary>The members of the configuration in force with the addresses that they really speak from; null if it has them right.</summary>
    /// <param name="self">Whose node this is.</param>
    public IReadOnlyList<Member>? Moved(Identity self)
    {
        if (_configuration is null)
            return null;
        var members = _configuration.Members.ToArray();
        var hasMoved = false;
        for (var i = 0; i < members.Length; i++)
        {
            var line = _lines.GetValueOrDefault(members[i].Identity);
            var present = members[i].Identity == self ? _own : line is { IsHeardLast: true } ? line.Heard!.Address : null;
            if (present is null || line?.Written?.Address.Equals(present) != false)
                continue;
            members[i] = members[i] with { Address = MemberNames.Line(MemberNames.NameOf(members[i]), present.ToString()) };
            hasMoved = true;
        }

        return hasMoved ? members : null;
    }

    /// <summary>The replica on the node at an address.</summary>
    public IActorRef RefAt(Address address) => _system.Provider.ResolveActorRef(GroupPaths.ReplicaAt(address, _group));

    private void Tell(Place place, object message, IActorRef sender)
    {
        // The pieces of a snapshot go straight, and are of no use before its offer.
        if (message is Raft.Messages.Envelope { Body: Raft.Messages.InstallSnapshot })
            place.Replica.Tell(message, sender);
        else
            _post.Tell(place.Replica, message, sender);
    }

    // As a rule all three sources say the same. A ref on this node is resolved anew: its actor may not have been there before.
    private Place PlaceAt(Address address) =>
        _listed.Values.FirstOrDefault(place => place.Address.Equals(address) && place.Replica is IActorRefScope { IsLocal: false }) ?? new(address, RefAt(address));

    /// <summary>An address that was heard from is better than the one that was written down, until another one is written.</summary>
    private void Learn(Identity member, string written)
    {
        if (!AddressCache.TryParse(written, out var address))
            return;
        if (!_lines.TryGetValue(member, out var line))
            _lines[member] = line = new Line();
        if (line.Written?.Address.Equals(address) == true)
            return;
        line.IsHeardLast &= line.Written is null;
        line.Written = PlaceAt(address);
    }

    private void LookElsewhere()
    {
        foreach (var (member, line) in _lines)
            line.Elsewhere = ElsewhereOf(member, line);
    }

    /// <summary>Where else a member may be. One whom the list does not name may be wherever the list has somebody whom the group does not know.</summary>
    private Place[] ElsewhereOf(Identity member, Line line)
    {
        if (_configuration?.Find(member) is null)
            return [];
        var known = _configuration.Members.ToArray();
        var listed = _listed.TryGetValue(member.Member, out var own)
            ? [own]
            : _listed.Where(other => !known.Any(one => one.Id == other.Key)).Select(other => other.Value);
        return [.. new[] { line.Heard, line.Written }.Concat(listed)
            .OfType<Place>()
            .DistinctBy(place => place.Address)
            .Where(place => !place.Address.Equals(line.Present?.Address) && !place.Address.Equals(_own))];
    }

    private Place? Find(Identity member) => _lines.GetValueOrDefault(member)?.Present ?? _listed.GetValueOrDefault(member.Member);

    private static int Compare(Identity left, Identity right)
    {
        var byMember = left.Member.CompareTo(right.Member);
        return byMember != 0 ? byMember : left.Storage.CompareTo(right.Storage);
    }

    private sealed record Place(Address Address, IActorRef Replica);

    /// <summary>Where a disk was heard from, and where the last configuration had it.</summary>
    private sealed class Line
    {
        public Place? Heard { get; set; }

        public Place? Written { get; set; }

        /// <summary>Whether it spoke after the configuration had said something new of it.</summary>
        public bool IsHeardLast { get; set; }

        /// <summary>When it last spoke, kept only while it may be elsewhere too.</summary>
        public TimeSpan? HeardAt { get; set; }

        /// <summary>Where else it may be.</summary>
        public Place[] Elsewhere { get; set; } = [];

        public Place? Present => IsHeardLast ? Heard : Written;
    }
}
