using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Leases;
using Xunit;

namespace Akka.Smr.Tests.Sites;

/// <summary>The rules by which the lease's terms change. The test delivers each hello itself.</summary>
[Hazard(111)]
public sealed class AgreementRulesTests
{
    private static readonly string[] East = ["e1", "e2", "e3"];
    private static readonly string[] West = ["w1", "w2", "w3"];

    private readonly Dictionary<string, Node> _nodes = East.Concat(West).ToDictionary(static name => name, static name => new Node(name));

    [Fact]
    public void Node_of_version_1_1_delays_the_first_agreement_and_ends_the_reliance_after_a_rollback()
    {
        _nodes["e3"].IsOld = true;
        Exchange();
        Assert.Contains("have not agreed", Obstacle(West), StringComparison.Ordinal);
        _nodes["e3"].IsOld = false;
        Exchange();
        Assert.Null(Obstacle(West));
        _nodes["e3"].IsOld = true;
        Exchange();
        Assert.Contains("obey the lease's terms: e3.", Obstacle(West), StringComparison.Ordinal);
    }

    [Fact]
    public void One_node_with_the_old_settings_keeps_the_terms_in_force()
    {
        Exchange();
        Array.ForEach([.. East, "w1", "w2"], name => _nodes[name].Deploy(["t2"], West));
        Exchange([.. East, "w3"]);
        Exchange();
        Assert.Equal("t1", _nodes["e1"].State.Agreement.Current!.ThirdSiteAddresses);
        Assert.Null(Obstacle(West));
    }

    [Fact]
    public void New_list_needs_a_majority_of_the_old_one_and_moved_storage_counts_for_its_old_address()
    {
        Exchange();
        _nodes["w4"] = new Node("w4");
        string[] up = [.. East, "w1", "w4"];
        Array.ForEach(up, name => _nodes[name].Deploy(["t1"], ["w1", "w4"]));
        Exchange(up);
        Assert.Equal(West, _nodes["e1"].State.Agreement.Current!.NodesOf("west"));

        _nodes["w4"].State = _nodes["w2"].State;
        Exchange(up);
        Assert.Null(Obstacle("w1", "w4"));
    }

    [Fact]
    public void Node_that_has_missed_the_rejoin_is_not_relied_on()
    {
        Exchange();
        var promoted = new SiteRecord(5, "east", SiteChange.Promotion) { IsComplete = true };
        foreach (var (name, node) in _nodes)
            node.State = node.State with { Record = promoted with { IsRejoined = name != "e3" } };
        Array.ForEach(West, name => _nodes[name].Receive("e3", _nodes["e3"].Hello, default));
        Exchange("e1", "e2", "w1", "w2", "w3");
        Assert.Contains("obey the lease's terms: e3.", Obstacle(West), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_node_of_the_primary_obeys_the_terms_that_any_nodes_of_the_standby_would_rely_on()
    {
        var (random, names, reliedOn) = (new Random(1), _nodes.Keys.ToArray(), new HashSet<long>());
        string[][] lists = [West, ["w1"], ["w3"], ["w1", "w2"], ["w2", "w3"], ["w1", "w3"]];
        string[][] thirdSites = [[], ["t1"], ["t2"], ["t3"]];
        var delayed = new Dictionary<(string From, string To), SiteHello>();
        for (var round = 0; round < 150; round++)
        {
            var (third, west) = (thirdSites[random.Next(thirdSites.Length)], lists[random.Next(lists.Length)]);
            var up = names.Where(_ => random.Next(6) > 0).ToArray();
            Array.ForEach(up, name => _nodes[name].Deploy(third, west));
            for (var step = random.Next(400); step > 0; step--)
            {
                var (from, to) = (up[random.Next(up.Length)], up[random.Next(up.Length)]);
                var before = _nodes[to].State;
                if (from != to && delayed.TryGetValue((from, to), out var hello))
                    _nodes[to].Receive(from, hello, DateTimeOffset.UnixEpoch.AddMilliseconds(random.Next(1 + (round * 10))));
                delayed[(from, to)] = _nodes[from].Hello;
                foreach (var nodes in lists.Where(nodes => _nodes[to].State != before && Obstacle(nodes) is null))
                {
                    var version = PictureOf(nodes).Agreement.CurrentVersion;
                    Assert.All(East, name => Assert.Equal(version, _nodes[name].State.Agreement.CurrentVersion));
                    reliedOn.Add(version);
                }
            }
        }

        Assert.InRange(reliedOn.Count, 5, 150);
    }

    private AgreementPicture PictureOf(string[] nodes) => new([.. nodes.Select(name => new SiteReport(1, name, name, _nodes[name].State))]);

    private string? Obstacle(params string[] nodes) => PictureOf(nodes).Obstacle("west", "east");

    private void Exchange(params string[] only)
    {
        var up = only.Length > 0 ? only : [.. East, .. West];
        foreach (var (a, b) in from _ in Enumerable.Range(0, 6) from one in up from other in up where one != other select (one, other))
            _nodes[b].Receive(a, _nodes[a].Hello, default);
    }

    private sealed class Node(string name)
    {
        private readonly Dictionary<string, LeaseVote?> _votes = [];
        private AgreementRules _rules = RulesOf(name, ["t1"], West);

        public SiteState State { get; set; } = new(SiteRecord.Initial("east"));

        public bool IsOld { get; set; }

        public SiteHello Hello =>
            new("", State.Record, [], []) { Vote = IsOld ? null : _rules.VoteOf(State), Agreement = IsOld ? null : State.Agreement };

        public void Deploy(string[] third, string[] west)
        {
            _rules = RulesOf(name, third, west);
            _votes.Clear();
        }

        public void Receive(string sender, SiteHello hello, DateTimeOffset now)
        {
            (_votes[sender], _votes[name]) = (hello.Vote, _rules.VoteOf(State));
            if (!IsOld)
                State = _rules.Advance(_rules.OnHello(State, sender, hello), _votes, retired: 0, now);
        }

        private static AgreementRules RulesOf(string name, string[] third, string[] west)
        {
            var settings = East.Contains(name)
                ? new SiteSettings { Name = "east", Nodes = Members(East), OtherName = "west", OtherNodes = Members(west) }
                : new SiteSettings { Name = "west", Nodes = Members(west), OtherName = "east", OtherNodes = Members(East) };
            return new AgreementRules(settings with { Lease = new SiteLeaseSettings { Members = Members(third) } }, name);

            static MemberAddress[] Members(string[] nodes) => [.. nodes.Select(static node => new MemberAddress(node, node))];
        }
    }
}
