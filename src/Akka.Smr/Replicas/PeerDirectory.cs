using Akka.Actor;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Replicas;

/// <summary>
/// Resolves members to addresses. It uses three sources, in increasing order of precedence: the static list, the active configuration, and
/// the address from which a member last sent a message. None of them needs a formed cluster, so any majority can work on its own. Any
/// source may be outdated when nodes return at other addresses, so a member that has been silent for an election timeout is sent messages
/// at all its known addresses. A wrong address is harmless: every message names the group, member and storage id, and no other replica
/// accepts it. Addresses are tracked per storage id, not per name, so a node that returns after its name was given to new storage does not
/// attract the group's messages. A copy of a member has the same storage id, so <see cref="MovedPeers"/> first admits a new address.
/// </summary>
internal sealed class PeerDirectory
{
    // Every sender is remembered, member or not, up to a limit that is many times the size of any group.
    private const int MaxPeers = 256;

    private readonly ExtendedActorSystem _system;
    private readonly MessageBatcher _batcher;
    private readonly string _group;
    private readonly Address _own;
    private readonly bool _isShard;
    private readonly bool _isInRegion;
    private readonly bool _joins;
    private readonly TimeSpan _silenceTimeout;
    private readonly SortedDictionary<MemberId, string> _names = [];
    private readonly SortedDictionary<MemberId, PeerEndpoint> _listed = [];
    private readonly SortedDictionary<Identity, PeerAddresses> _peers = new(Comparer<Identity>.Create(Compare));
    private readonly HashSet<Address> _refusers = [];
    private Raft.Membership.Configuration? _configuration;

    // True outside regions while the configuration lacks this node, as it does while a new member replays the log.
    private bool _isOutsider;
    private TimeSpan? _quiescedAt;

    public PeerDirectory(ExtendedActorSystem system, GroupSettings settings)
    {
        _system = system;
        _batcher = MessageBatcher.Of(system);
        (_group, _isShard) = (settings.Name, settings.IsShard);
        (_isInRegion, _joins) = (settings.Region.Length > 0, settings.Bootstrap == BootstrapMode.Join);
        _own = system.Provider.DefaultAddress;
        _silenceTimeout = settings.Raft.ElectionTimeoutMax;
        UpdateStaticList(settings.Members);
    }

    /// <summary>True if this replica's storage was used at another address, so that it may belong to a clone.</summary>
    public bool HasMoved { get; set; }

    /// <summary>
    /// The addresses to which nothing is sent unless a member has sent a message from there. They do not apply to a replica of group 0
    /// that has moved: a node that returns with an outdated list must still be found, and the source of a clone refuses a copy.
    /// </summary>
    public IReadOnlyList<string> Excluded { get; set; } = [];

    /// <summary>The addresses of all listed, configured and observed members.</summary>
    public IEnumerable<Address> Addresses =>
        _listed.Values.Concat(_peers.Values.Select(static peer => peer.Current).OfType<PeerEndpoint>()).Select(static one => one.Address);

    private TimeSpan ActiveUntil => _quiescedAt ?? _system.Scheduler.MonotonicClock;

    /// <summary>Returns a number that identifies the process of a replica; zero if the ref is not a replica's own.</summary>
    public static long ProcessOf(IActorRef sender) => sender.Path is { Depth: 2 } path ? path.Uid : 0;

    /// <summary>Applies the static member list, or a newer version of it.</summary>
    public void UpdateStaticList(IReadOnlyList<MemberAddress> members)
    {
        foreach (var member in members)
        {
            var id = MemberNames.IdOf(member.Name);
            _names[id] = member.Name;
            if (AddressCache.TryParse(member.Address, out var address))
                _listed[id] = EndpointAt(address);
        }

        UpdateAlternatives();
    }

    /// <summary>Applies a new active configuration.</summary>
    public void ApplyConfigured(Raft.Membership.Configuration configuration)
    {
        _configuration = configuration;
        _isOutsider = !_isInRegion && !configuration.Members.ToArray().Select(MemberNames.AddressOf).Contains(_own.ToString());
        foreach (var member in configuration.Members)
        {
            _names[member.Id] = MemberNames.NameOf(member);
            ApplyConfigured(member.Identity, MemberNames.AddressOf(member));
        }

        UpdateAlternatives();
    }

    /// <summary>
    /// Applies a member's address as reported through the cluster. It has the same precedence as an entry of the static list.
    /// </summary>
    public void UpdateListedAddress(string name, Address address)
    {
        var id = MemberNames.IdOf(name);
        if (_configuration?.Members.ToArray().Any(member => member.Id == id) != true
            || (_listed.TryGetValue(id, out var known) && known.Address.Equals(address)))
            return;
        _listed[id] = EndpointAt(address);
        UpdateAlternatives();
    }

    /// <summary>
    /// Records the address from which a member sent a message. Returns true if it is new and differs from the configured address.
    /// </summary>
    public bool RecordObservedAddress(Identity member, IActorRef from)
    {
        var address = from.Path.Address;
        if (address.Host is null)
            return false;
        if (!_peers.TryGetValue(member, out var peer))
        {
            if (_peers.Count >= MaxPeers)
                return false;
            _peers[member] = peer = new PeerAddresses();
        }

        var isKnown = peer.IsObservedNewer && peer.Observed!.Address.Equals(address);
        if (!isKnown)
        {
            if (peer.Observed?.Address.Equals(address) != true)
                (peer.Observed, peer.Process) = (EndpointAt(address), 0);
            peer.IsObservedNewer = true;
            peer.Alternatives = AlternativesOf(member, peer);
        }

        if (ProcessOf(from) is var process and not 0)
            peer.Process = process;

        // This runs for every message, so read the clock only for members that have several addresses.
        if (peer.Alternatives.Length > 0)
            peer.LastMessageAt = ActiveUntil;
        return !isKnown && peer.Configured is { } configured && !configured.Address.Equals(address);
    }

    /// <summary>
    /// Sends a message to a member's replica: at its current address, and also at all alternatives if it has been silent.
    /// </summary>
    public void Tell(Identity member, object message, IActorRef sender)
    {
        var peer = _peers.GetValueOrDefault(member);
        var current = peer?.Current ?? _listed.GetValueOrDefault(member.Member);
        if (current is not null && !IsExcluded(current, peer))
            Tell(current, message, sender);
        if (peer is not { Alternatives.Length: > 0 } || ActiveUntil - peer.LastMessageAt < _silenceTimeout)
            return;
        foreach (var endpoint in peer.Alternatives)
        {
            if (!IsExcluded(endpoint, peer))
                Tell(endpoint, message, sender);
        }
    }

    /// <summary>Keeps quiescence from counting as silence. An outdated original may be at a member's alternative address.</summary>
    public void SetQuiesced(bool isQuiesced)
    {
        if (isQuiesced == _quiescedAt.HasValue)
            return;
        var now = _system.Scheduler.MonotonicClock;
        foreach (var peer in _peers.Values)
            peer.LastMessageAt += now - (_quiescedAt ?? now);
        _quiescedAt = isQuiesced ? now : null;
    }

    /// <summary>Records a node that takes this replica for a copy. It may belong to the source of a clone.</summary>
    public void OnRefusedBy(Address node)
    {
        if (_refusers.Count < MaxPeers)
            _refusers.Add(node);
    }

    /// <summary>The replica of a member, or null if its address is unknown or excluded.</summary>
    public IActorRef? ReplicaOf(Identity member) =>
        Find(member) is { } endpoint && !IsExcluded(endpoint, _peers.GetValueOrDefault(member)) ? endpoint.Replica : null;

    /// <summary>Returns a member's address in the newest member list; null if that address is invalid or excluded.</summary>
    public Address? ContactAddressOf(MemberAddress member)
    {
        var address = _listed.GetValueOrDefault(MemberNames.IdOf(member.Name))?.Address;
        return (address is not null || AddressCache.TryParse(member.Address, out address)) && !Excluded.Contains(address.ToString())
            ? address
            : null;
    }

    /// <summary>The address of a member's node.</summary>
    public string? AddressOf(Identity member) => Find(member)?.Address.ToString();

    /// <summary>Like <see cref="AddressOf"/>, without formatting the address.</summary>
    public Address? NodeOf(Identity member) => Find(member)?.Address;

    /// <summary>
    /// The address that proxies may learn. After a move, an address that only the storage has may belong to the source of a clone, and a
    /// proxy would send commands there. A new replica finds such addresses in its log, so it prefers its list.
    /// </summary>
    public string? AddressForProxies(Identity member) => (_peers.GetValueOrDefault(member) switch
    {
        { Current: { } current } when _refusers.Contains(current.Address) => _listed.GetValueOrDefault(member.Member),
        { Observed: null } when HasMoved => _listed.GetValueOrDefault(member.Member),
        { IsObservedNewer: false } peer when _isShard => _listed.GetValueOrDefault(member.Member) ?? peer.Observed,
        var peer when _isOutsider && !HasMoved =>
            _listed.GetValueOrDefault(member.Member) ?? (_joins ? peer?.Observed : peer?.Current),
        _ => Find(member),
    })?.Address.ToString();

    /// <summary>The address at which this storage id is taken to be; null if only its name is known.</summary>
    public Address? CurrentAddressOf(Identity member) => _peers.GetValueOrDefault(member)?.Current?.Address;

    /// <summary>The member's address in the last configuration that had it.</summary>
    public Address? ConfiguredAddressOf(Identity member) => _peers.GetValueOrDefault(member)?.Configured?.Address;

    /// <summary>The address from which the member last sent a message.</summary>
    public Address? ObservedAddressOf(Identity member) => _peers.GetValueOrDefault(member)?.Observed?.Address;

    /// <summary>The process that last sent a message from the member's current address; zero if none has.</summary>
    public long ProcessOf(Identity member) => _peers.GetValueOrDefault(member) is { IsObservedNewer: true } peer ? peer.Process : 0;

    /// <summary>The name of a member.</summary>
    public string? NameOf(MemberId member) =>
        _names.TryGetValue(member, out var name) ? name : member == MemberId.None ? null : member.ToString();

    /// <summary>Returns the member at an address. Members of the active configuration take precedence over former ones.</summary>
    public Identity MemberAt(Address address)
    {
        var members = _configuration is { } configuration ? configuration.Members : [];
        foreach (var member in members)
        {
            if (Find(member.Identity) is { } endpoint && endpoint.Address.Equals(address))
                return member.Identity;
        }

        foreach (var member in members)
        {
            if (_peers.TryGetValue(member.Identity, out var peer) && peer.Alternatives.Any(endpoint => endpoint.Address.Equals(address)))
                return member.Identity;
        }

        foreach (var (member, peer) in _peers)
        {
            if (peer.Current is { } endpoint && endpoint.Address.Equals(address))
                return member;
        }

        return Identity.None;
    }

    /// <summary>
    /// Returns the members of the active configuration with their observed addresses; null if all configured addresses are correct.
    /// </summary>
    /// <param name="self">This node's member.</param>
    public IReadOnlyList<Member>? MembersIfMoved(Identity self)
    {
        if (_configuration is null)
            return null;
        var members = _configuration.Members.ToArray();
        var hasMoved = false;
        for (var i = 0; i < members.Length; i++)
        {
            var peer = _peers.GetValueOrDefault(members[i].Identity);
            var current = members[i].Identity == self ? _own : peer is { IsObservedNewer: true } ? peer.Observed!.Address : null;
            if (current is null || peer?.Configured?.Address.Equals(current) != false)
                continue;
            members[i] = members[i] with { Address = MemberNames.AddressField(MemberNames.NameOf(members[i]), current.ToString()) };
            hasMoved = true;
        }

        return hasMoved ? members : null;
    }

    /// <summary>The replica on the node at an address.</summary>
    public IActorRef RefAt(Address address) => _system.Provider.ResolveActorRef(GroupPaths.ReplicaAt(address, _group));

    /// <summary>Like <see cref="RefAt"/>, but reuses the ref of a listed member.</summary>
    public IActorRef ReplicaAt(Address address) => EndpointAt(address).Replica;

    private bool IsExcluded(PeerEndpoint endpoint, PeerAddresses? peer) =>
        Excluded.Count > 0 && (_isShard || !HasMoved) && !endpoint.Address.Equals(peer?.Observed?.Address)
        && Excluded.Contains(endpoint.Address.ToString());

    private void Tell(PeerEndpoint endpoint, object message, IActorRef sender)
    {
        // Snapshot pieces bypass the batcher and are useless before their offer, so the offer bypasses it too.
        if (message is Raft.Messages.Envelope { Body: Raft.Messages.InstallSnapshot })
            endpoint.Replica.Tell(message, sender);
        else
            _batcher.Tell(endpoint.Replica, message, sender);
    }

    // Reuse a resolved ref, because the three sources usually agree. A local ref is resolved again, because its actor may not have existed
    // before.
    private PeerEndpoint EndpointAt(Address address) =>
        _listed.Values.FirstOrDefault(endpoint => endpoint.Address.Equals(address) && endpoint.Replica is IActorRefScope { IsLocal: false })
            ?? new(address, RefAt(address));

    /// <summary>Applies a configured address. An observed address takes precedence until the configured address changes.</summary>
    private void ApplyConfigured(Identity member, string configured)
    {
        if (!AddressCache.TryParse(configured, out var address))
            return;
        if (!_peers.TryGetValue(member, out var peer))
            _peers[member] = peer = new PeerAddresses();
        if (peer.Configured?.Address.Equals(address) == true)
            return;
        peer.IsObservedNewer &= peer.Configured is null;
        peer.Configured = EndpointAt(address);
    }

    private void UpdateAlternatives()
    {
        foreach (var (member, peer) in _peers)
            peer.Alternatives = AlternativesOf(member, peer);
    }

    /// <summary>
    /// Returns a member's alternative addresses. A member that is not in the static list may be at any listed address whose name the group
    /// does not know.
    /// </summary>
    private PeerEndpoint[] AlternativesOf(Identity member, PeerAddresses peer)
    {
        if (_configuration?.Find(member) is null)
            return [];
        var known = _configuration.Members.ToArray();
        var listed = _listed.TryGetValue(member.Member, out var own)
            ? [own]
            : _listed.Where(other => !known.Any(one => one.Id == other.Key)).Select(other => other.Value);
        return [.. new[] { peer.Observed, peer.Configured }.Concat(listed)
            .OfType<PeerEndpoint>()
            .DistinctBy(endpoint => endpoint.Address)
            .Where(endpoint => !endpoint.Address.Equals(peer.Current?.Address) && !endpoint.Address.Equals(_own))];
    }

    private PeerEndpoint? Find(Identity member) => _peers.GetValueOrDefault(member)?.Current ?? _listed.GetValueOrDefault(member.Member);

    private static int Compare(Identity left, Identity right)
    {
        var byMember = left.Member.CompareTo(right.Member);
        return byMember != 0 ? byMember : left.Storage.CompareTo(right.Storage);
    }

    private sealed record PeerEndpoint(Address Address, IActorRef Replica);

    /// <summary>The observed and the configured address of one member identity.</summary>
    private sealed class PeerAddresses
    {
        public PeerEndpoint? Observed { get; set; }

        /// <summary>The process at the observed address; zero if it is unknown.</summary>
        public long Process { get; set; }

        public PeerEndpoint? Configured { get; set; }

        /// <summary>True if the member has sent a message since its configured address last changed.</summary>
        public bool IsObservedNewer { get; set; }

        /// <summary>The time of its last message, tracked only while it has alternative addresses.</summary>
        public TimeSpan? LastMessageAt { get; set; }

        /// <summary>Its alternative addresses.</summary>
        public PeerEndpoint[] Alternatives { get; set; } = [];

        public PeerEndpoint? Current => IsObservedNewer ? Observed : Configured;
    }
}
