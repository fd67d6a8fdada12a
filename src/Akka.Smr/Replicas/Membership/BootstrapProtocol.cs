using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// How a replica on an empty disk finds its group. It introduces itself to everybody expected, again and again; the founder, who has
/// the lowest number among them, draws up one configuration when all have come; a member of a group that exists already says so. The
/// expected are those of the static list, or the oldest nodes of the cluster: those who differ about them differ about the founder
/// too, which is how two islands can found two groups, and why those stop when they meet.
/// </summary>
internal sealed class BootstrapProtocol
{
    private readonly GroupSettings _settings;
    private readonly bool _isStorageFree;
    private readonly SortedDictionary<MemberId, BootstrapHello> _heard = [];
    private IReadOnlyList<MemberAddress> _expected;

    /// <param name="settings">The group.</param>
    /// <param name="self">Who speaks here.</param>
    /// <param name="isStorageFree">Whether no member of a group of this name has ever lived in this storage: where one has, none is founded again.</param>
    public BootstrapProtocol(GroupSettings settings, Member self, bool isStorageFree = true)
    {
        _settings = settings;
        _isStorageFree = isStorageFree;
        _expected = settings.Members;
        Self = self;
        _heard[self.Id] = Introduce();
    }

    /// <summary>Who speaks here.</summary>
    public Member Self { get; }

    /// <summary>Whether this replica may take part in a founding at all.</summary>
    public bool MayFound =>
        _isStorageFree && _settings.Bootstrap == BootstrapMode.New && (IsByCluster || _expected.Any(member => member.Name == _settings.NodeName));

    /// <summary>Whom to introduce oneself to.</summary>
    public IEnumerable<Address> Peers =>
        from member in _expected
        where Address.TryParse(member.Address, out _) && !Is(Self, member)
        select Address.Parse(member.Address);

    private bool IsByCluster => _settings.BootstrapExpect > 0;

    /// <summary>Why the group can't be founded though everybody has come, for the lists of the nodes may differ; null for nothing of that kind.</summary>
    public string? Hindrance { get; private set; }

    /// <summary>What this replica says of itself.</summary>
    public BootstrapHello Introduce() => new(_settings.Name, Self, MayFound, default);

    /// <summary>The cluster has the nodes that are waited for: the oldest so many.</summary>
    public void Expect(IReadOnlyList<MemberAddress> oldest)
    {
        if (IsByCluster)
            _expected = oldest;
    }

    /// <summary>Somebody introduces itself. Its last word counts, for a disk may be wiped meanwhile.</summary>
    public void Hear(BootstrapHello introduction)
    {
        if (introduction.MayFound)
            _heard[introduction.Self.Id] = introduction;
    }

    /// <summary>The founding, if everybody expected has come and this replica is the founder; otherwise null.</summary>
    public SnapshotMeta? TryFound(Func<Guid> newGuid)
    {
        if (!MayFound || _expected.Count < Math.Max(1, _settings.BootstrapExpect))
            return null;

        var members = new List<BootstrapHello>();
        foreach (var expected in _expected)
        {
            var member = _heard.Values.FirstOrDefault(heard => Is(heard.Self, expected));
            if (member is null)
                return null;
            members.Add(member);
        }

        // A member that could not read the limits of sessions could not read the founding.
        var sessions = members.TrueForAll(member => member.SupportedVersion >= EntryCodec.SessionLimitsVersion) ? _settings.Sessions : null;
        var founding = new Founding(members.Select(member => member.Self.Id), _settings.Lease, sessions);
        if (founding.Founder != Self.Id)
            return null;
        foreach (var member in members)
            founding.Introduce(member.Self);

        if (founding.Configuration is { } configuration)
            return _settings.RestoreFrom.Length == 0 ? SnapshotMeta.Founding(new GroupId(newGuid(), 0), configuration) : FoundFromBackup(newGuid, configuration);
        var witnesses = members.Where(member => member.Self.IsWitness).Select(member => MemberNames.NameOf(member.Self));
        Hindrance = $"{string.Join(", ", witnesses)} have started as witnesses, and those must be fewer than make a quorum: give all nodes the same list of members.";
        return null;
    }

    /// <summary>
    /// The log of a restored group begins far above the old one's, and its time where that one stood. Its state follows through the log; see
    /// <see cref="RestoreDriver"/>.
    /// </summary>
    private SnapshotMeta? FoundFromBackup(Func<Guid> newGuid, Raft.Membership.Configuration configuration)
    {
        try
        {
            var backup = BackupHeader.ReadFile(_settings.RestoreFrom);
            var start = new LogIndex(RestoreIndexGap.BeginningBehind(backup.Last.Value));
            var group = new GroupId(newGuid(), backup.Snapshot.Group.Epoch + 1);
            return SnapshotMeta.Founding(group, configuration) with { Id = new EntryId(start, Term.Zero), ConfigurationIndex = start, ClusterTimeTicks = backup.ClusterTimeTicks };
        }
        catch (Exception unfit) when (unfit is IOException or UnauthorizedAccessException or InvalidDataException or ArgumentException)
        {
            Hindrance = $"the backup \"{_settings.RestoreFrom}\" can't be used: {unfit.Message} Copy it to every member; see restore-from.";
            return null;
        }
    }

    // Lines without names say only where somebody is, and so does the cluster.
    private static bool Is(Member heard, MemberAddress expected) =>
        MemberList.IsNameless(expected) ? MemberNames.AddressOf(heard) == expected.Address : MemberNames.NameOf(heard) == expected.Name;
}
