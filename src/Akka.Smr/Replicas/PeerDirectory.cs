using Akka.Actor;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Replicas;

/// <summary>
/// Resolves members to addresses. It uses three sources, in increasing order of precedence: the static list, the active configuration, and
/// the address from which a member last sent a message. None of them needs a formed cluster, so any majority can work on its own. Any
/// source may be outdated when nodes return at other addresses, so a member that has been silent for an election timeout is sent messages
/// at all its known addresses. A wrong address is harmless: every message names the group, member and storage id, and no other replica
/// accepts it. Addresses are tracked per storage id, not per name, so a node that returns after its name was given to new storage does not
/// attract the group's messages.
/// </summary>
internal sealed class PeerDirectory
{
    // Every sender is remembered, member or not, up to a limit that is many times the size of any group.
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

    /// <summary>Applies the static member list, or a newer version of it.</summary>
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

    /// <summary>Applies a new active configuration.</summary>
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

    /// <summary>
    /// Applies a member's address as reported through the cluster. It has the same precedence as an entry of the static list.
    /// </summary>
    public void List(string name, Address address)
    {
        var id = MemberNames.IdOf(name);
        if (_configuration?.Members.ToArray().Any(member => member.Id == id) != true || (_listed.TryGetValue(id, out var known) && known.Address.Equals(address)))
            return;
        _listed[id] = PlaceAt(address);
        LookElsewhere();
    }

    /// <summary>
    /// Records the address from which a member sent a message. Returns true if it is new and differs from the configured address.
    /// </summary>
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

        // This runs for every message, so read the clock only for members that have several addresses.
        if (line.Elsewhere.Length > 0)
            line.HeardAt = _system.Scheduler.MonotonicClock;
        return !isKnown && line.Written is { } written && !written.Address.Equals(address);
    }

    /// <summary>
    /// Sends a message to a member's replica: at its current address, and also at all alternatives if it has been silent.
    /// </summary>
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

    /// <summary>The replica of a member, or null if its address is unknown.</summary>
    public IActorRef? ReplicaOf(Identity member) => Find(member)?.Replica;

    /// <summary>The address of a member's node.</summary>
    public string? AddressOf(Identity member) => Find(member)?.Address.ToString();

    /// <summary>The name of a member.</summary>
    public string? NameOf(MemberId member) =>
        _names.TryGetValue(member, out var name) ? name : member == MemberId.None ? null : member.ToString();

    /// <summary>Returns the member at an address. Members of the active configuration take precedence over former ones.</summary>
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

    /// <summary>
    /// Returns the members of the active configuration with their observed addresses; null if all configured addresses are correct.
    /// </summary>
    /// <param name="self">This node's member.</param>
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
        // Snapshot pieces bypass the batcher and are useless before their offer, so the offer bypasses it too.
        if (message is Raft.Messages.Envelope { Body: Raft.Messages.InstallSnapshot })
            place.Replica.Tell(message, sender);
        else
            _post.Tell(place.Replica, message, sender);
    }

    // Reuse a resolved ref, because the three sources usually agree. A local ref is resolved again, because its actor may not have existed
    // before.
    private Place PlaceAt(Address address) =>
        _listed.Values.FirstOrDefault(place => place.Address.Equals(address) && place.Replica is IActorRefScope { IsLocal: false }) ?? new(address, RefAt(address));

    /// <summary>Applies a configured address. An observed address takes precedence until the configured address changes.</summary>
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

    /// <summary>
    /// Returns a member's alternative addresses. A member that is not in the static list may be at any listed address whose name the group
    /// does not know.
    /// </summary>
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

    /// <summary>The observed and the configured address of one member identity.</summary>
    private sealed class Line
    {
        public Place? Heard { get; set; }

        public Place? Written { get; set; }

        /// <summary>True if the member has sent a message since its configured address last changed.</summary>
        public bool IsHeardLast { get; set; }

        /// <summary>The time of its last message, tracked only while it has alternative addresses.</summary>
        public TimeSpan? HeardAt { get; set; }

        /// <summary>Its alternative addresses.</summary>
        public Place[] Elsewhere { get; set; } = [];

        public Place? Present => IsHeardLast ? Heard : Written;
    }
}
