using Akka.Smr.Model.Health;
using Akka.Smr.Runtime.Platforms;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Health;

/// <summary>
/// Tests the verdict on a group. A group is written as its members' "kind" or "kind:condition"; they are named n1, n2 and so on, and n1
/// leads. A kind such as "witness/learner" is a witness that votes like a learner.
/// </summary>
[Hazard(103)]
public sealed class VerdictRules
{
    [Theory]
    [InlineData("voter", "healthy 0")]
    [InlineData("voter voter voter", "healthy 1")]
    [InlineData("voter voter voter voter voter", "healthy 2")]
    [InlineData("voter voter witness", "healthy 1")]
    [InlineData("voter voter witness:short-log", "healthy 1")]
    [InlineData("voter voter learner", "healthy 0")]
    [InlineData("voter voter witness/learner", "healthy 0")]
    [InlineData("voter:asleep voter:asleep voter:asleep", "healthy 1")]
    [InlineData("voter:asleep voter:down voter:down", "unavailable -1 n2=silent n3=silent")]
    [InlineData("voter voter voter:down", "degraded 0 n3=silent")]
    [InlineData("voter voter voter learner:down", "degraded 1 n4=silent")]
    [InlineData("voter voter voter:unreachable", "degraded 0 n3=cut_off")]
    [InlineData("voter voter voter:campaigning", "degraded 0 n3=cut_off")]
    [InlineData("voter voter voter:old-term", "degraded 0 n3=cut_off")]
    [InlineData("voter voter:down voter:unreachable", "unavailable -1 n2=silent n3=cut_off")]
    [InlineData("voter voter voter:lagging", "degraded 0 n3=catching_up")]
    [InlineData("voter voter voter:short-log", "degraded 0 n3=catching_up")]
    [InlineData("voter voter voter:replaying voter voter", "degraded 0 n3=replaying")]
    [InlineData("voter voter voter:stuck voter voter", "degraded 0 n3=fault")]
    [InlineData("voter voter voter:diverged voter voter", "degraded 1 n3=fault")]
    [InlineData("voter voter:diverged voter:diverged", "degraded 0 n2=fault n3=fault")]
    [InlineData("voter:stuck voter voter", "unavailable -1 n1=fault")]
    [InlineData("voter:historical", "degraded 0 n1=fault")]
    [InlineData("voter:historical voter voter", "degraded 1 n1=fault")]
    [InlineData("voter voter voter:historical", "degraded 1 n3=fault")]
    [InlineData("voter voter voter:historical-replaying", "degraded 0 n3=fault")]
    [InlineData("voter:historical voter:down voter:down", "unavailable -1 n1=fault n2=silent n3=silent")]
    [InlineData("voter voter voter:resting", "degraded 0 n3=fault")]
    [InlineData("voter voter voter:unknown-fault", "degraded 0 n3=fault")]
    [InlineData("voter voter voter:recovering", "degraded 0 n3=starting")]
    [InlineData("voter voter voter:warning", "degraded 1 n3=warning")]
    [InlineData("voter:en voter:en voter:de", "degraded 1 n3=warning")]
    [InlineData("voter:en voter witness:de", "healthy 1")]
    [InlineData("voter:no-icu voter:complete voter:complete", "degraded 1 n1=warning")]
    [InlineData("voter:no-icu voter:no-zones voter", "degraded 1 n1=warning n2=warning")]
    [InlineData("voter:no-icu voter:no-icu voter", "healthy 1")]
    [InlineData("voter:no-icu voter:no-icu witness:complete", "healthy 1")]
    [InlineData("voter:complete voter:complete witness:no-icu", "healthy 1")]
    [InlineData("voter voter voter:restore-ignored", "degraded 1 n3=warning")]
    [InlineData("voter voter voter:partly-lost", "degraded 1 n3=warning")]
    [InlineData("voter voter:apart voter:apart", "degraded 0 n3=broken_link")]
    [InlineData("voter voter:apart witness:apart", "degraded 0 n3=broken_link")]
    [InlineData("voter voter:apart voter:apart voter voter", "degraded 1 n3=broken_link")]
    [InlineData("voter voter:apart voter:apart voter:apart voter", "degraded 0 n3=broken_link n4=broken_link")]
    [InlineData("voter voter:apart voter:returned", "healthy 1")]
    [InlineData("voter voter voter:fetching", "degraded 1 n3=fetching_events")]
    [InlineData("voter:down voter voter voter voter", "degraded 0 n1=silent")]
    [InlineData("voter:campaigning voter voter", "unavailable -1 =no_leader")]
    [InlineData("voter voter outgoing incoming", "healthy 1")]
    [InlineData("voter voter outgoing:down incoming:down", "degraded 0 n3=silent n4=silent")]
    [InlineData("voter outgoing:down outgoing:down incoming incoming", "unavailable -1 n2=silent n3=silent")]
    [InlineData("voter voter:down outgoing witness/incoming", "degraded 0 n2=silent")]
    [InlineData("voter voter:down witness/outgoing:down incoming", "unavailable -1 n2=silent n3=silent")]
    public void Group_has_the_health_tolerance_and_problems(string group, string expected) =>
        Assert.Equal(expected, Describe(Observe(group)));

    [Theory]
    [InlineData(SiteRole.Standby, "standby standby standby", "healthy 1")]
    [InlineData(SiteRole.Standby, "standby standby:down standby:resting", "degraded -1 n2=silent n3=fault")]
    [InlineData(SiteRole.Standby, "standby:resting", "unavailable -1 n1=fault")]
    [InlineData(SiteRole.Standby, "standby:historical", "degraded 0 n1=fault")]
    [InlineData(SiteRole.Halted, "standby standby standby", "unavailable -1")]
    [InlineData(SiteRole.HandingOver, "voter voter voter", "unavailable -1")]
    [InlineData(SiteRole.Primary, "voter voter voter", "healthy 1")]
    public void Role_of_the_site_decides_whether_a_leader_is_needed(SiteRole site, string group, string expected) =>
        Assert.Equal(expected, Describe(Observe(group) with { Site = site }));

    [Theory]
    [InlineData("voter voter", "degraded 0 =too_few_replicas")]
    [InlineData("voter voter voter learner:lagging", "healthy 1")]
    [InlineData("voter voter voter learner:resting", "degraded 1 n4=fault")]
    [InlineData("voter voter voter:down learner", "degraded 0 =too_few_replicas")]
    [InlineData("voter voter voter:down voter", "healthy 0")]
    public void Move_from_n3_to_n4_degrades_a_shard_only_while_it_has_too_few_voters(string group, string expected) =>
        Assert.Equal(expected, Describe(Observe(group) with { Placement = new ShardPlacement(3, Joining: "n4", Leaving: "n3") }));

    [Theory]
    [InlineData("voter voter voter learner:lagging", "voter voter voter voter", "healthy 1")]
    [InlineData("voter voter voter learner:campaigning", "voter voter voter voter", "healthy 1")]
    [InlineData("voter voter voter incoming", "voter voter voter voter", "healthy 1")]
    [InlineData("voter voter voter outgoing", "voter voter voter", "healthy 1")]
    [InlineData("voter learner:lagging", "voter voter", "healthy 0")]
    [InlineData("voter voter voter learner:down", "voter voter voter voter", "degraded 1 n4=silent")]
    [InlineData("voter voter voter learner:unreachable", "voter voter voter voter", "degraded 1 n4=cut_off")]
    [InlineData("voter voter voter learner:warning", "voter voter voter voter", "degraded 1 n4=warning")]
    [InlineData("voter voter voter:lagging learner", "voter voter voter voter", "degraded 0 n3=catching_up")]
    [InlineData("voter voter outgoing", "voter voter", "degraded 0 n3=changing")]
    public void Change_of_members_is_no_problem_while_it_keeps_the_copies(string group, string intended, string expected)
    {
        var seen = Observe(group);
        var leader = seen.Statuses[0] with { IntendedMembers = Observe(intended).Members };

        Assert.Equal(expected, Describe(seen with { Statuses = [leader, .. seen.Statuses.Skip(1)] }));
    }

    [Theory]
    [InlineData("voter:recovering voter:down voter:down", false, "healthy 0")]
    [InlineData("voter voter voter:recovering", true, "healthy 0")]
    [InlineData("voter voter voter:resting", false, "degraded 0 n3=fault")]
    [InlineData("voter voter:down voter:down", true, "unavailable -1 n2=silent n3=silent")]
    public void Target_of_a_split_is_healthy_while_it_starts(string group, bool mayServe, string expected) => Assert.Equal(
        expected, Describe(Observe(group) with { Placement = new ShardPlacement(3, null, null) { IsNew = true, MayServe = mayServe } }));

    [Theory]
    [InlineData("voter voter voter:down", "n3 was stopped in order.", true)]
    [InlineData("voter voter voter:unreachable", "n3 is rejoining.", true)]
    [InlineData("voter voter:down voter", "n2 does not answer.", false)]
    public void Orderly_stop_changes_the_words_and_neither_the_health_nor_the_tolerance(string group, string text, bool isProgress)
    {
        var seen = Observe(group) with { Stopped = ["n3"] };
        var problem = Assert.Single(HealthRules.Judge(seen).Problems);

        Assert.Equal((Describe(Observe(group)), text, isProgress), (Describe(seen), problem.Text, problem.IsProgress));
    }

    [Fact]
    public void Change_promises_no_tolerance_if_the_vote_of_a_witness_is_not_reported()
    {
        var seen = Observe("voter voter witness");
        var leader = seen.Statuses[0] with { IntendedMembers = [.. seen.Members.Take(2)] };

        Assert.Equal("degraded 0 n3=changing", Describe(seen with { Statuses = [leader, .. seen.Statuses.Skip(1)] }));
    }

    [Fact]
    public void Group_without_members_names_the_listed_nodes_that_do_not_answer()
    {
        var seen = Observe("voter:recovering voter:down");
        seen = seen with { Members = [], Listed = seen.Members };

        Assert.Equal("unavailable -1 n2=silent =no_leader", Describe(seen));
        Assert.Contains("host name resolves", HealthRules.Judge(seen).Advice, StringComparison.Ordinal);
    }

    /// <summary>The oracle tries every set of failures, and knows from the conditions alone which members work.</summary>
    [Fact]
    public void Stopping_any_members_that_may_fail_leaves_a_majority_that_can_write()
    {
        string[] kinds = ["voter", "voter", "voter", "voter", "learner", "incoming", "outgoing", "witness", "witness/learner"];
        string[] working = ["", "warning", "fetching"];
        string[] broken = ["down", "unreachable", "campaigning", "old-term", "lagging", "replaying", "stuck", "diverged", "resting"];
        var tolerant = 0;
        for (var seed = 0; seed < 3000; seed++)
        {
            var random = new Random(seed);
            var members = Enumerable.Range(0, random.Next(1, 8)).Select(i => (
                Kind: i == 0 ? "voter" : kinds[random.Next(kinds.Length)],
                Condition: random.GetItems(i > 0 && random.Next(5) == 0 ? broken : working, 1)[0])).ToList();

            // A leader never lists a witness as lagging.
            members.RemoveAll(static member => member is { Kind: "witness" or "witness/learner", Condition: "lagging" });
            var group = string.Join(' ', members.Select(static member => $"{member.Kind}:{member.Condition}"));
            var verdict = HealthRules.Judge(Observe(group));

            Assert.Equal((group, members.TrueForAll(static member => member.Condition.Length == 0)), (group, verdict.Health == "healthy"));
            Assert.Equal((group, verdict.MayFail < 0), (group, verdict.Health == "unavailable"));
            tolerant += verdict.MayFail > 0 ? 1 : 0;
            for (var stopped = 1; stopped < 1 << members.Count; stopped++)
            {
                if (int.PopCount(stopped) > verdict.MayFail)
                    continue;
                var left = members.Where((_, i) => ((stopped >> i) & 1) == 0).ToList();
                var canWrite = HasMajority("incoming") && HasMajority("outgoing")
                    && !left.Exists(static member => Votes(member.Kind) && member.Condition is "stuck" or "replaying");
                Assert.True(canWrite, $"Seed {seed}: {verdict.MayFail} of [{group}] may fail, but not the set {stopped:b}.");

                bool HasMajority(string without) =>
                    2 * left.Count(member => Votes(member.Kind) && member.Kind != without && working.Contains(member.Condition))
                    > members.Count(member => Votes(member.Kind) && member.Kind != without);
            }
        }

        Assert.InRange(tolerant, 300, 3000);

        static bool Votes(string kind) => !kind.EndsWith("learner", StringComparison.Ordinal);
    }

    private static string Describe(GroupObservation seen)
    {
        var verdict = HealthRules.Judge(seen);
        var problems = verdict.Problems.Select(static problem => $" {problem.Member}={problem.KindName}");
        return FormattableString.Invariant($"{verdict.Health} {verdict.MayFail}{string.Concat(problems)}");
    }

    private static GroupObservation Observe(string group)
    {
        var written = group.Split(' ').Select(static (text, i) =>
        {
            var kind = text.Split(':')[0].Split('/');
            var member = new GroupMember($"n{i + 1}", $"host{i + 1}:1", kind[0]) { WitnessVote = kind.ElementAtOrDefault(1) };
            return (Member: member, Condition: text.Split(':').ElementAtOrDefault(1));
        }).ToList();
        var members = written.ConvertAll(static each => each.Member);
        var statuses = written.Where(static each => each.Condition != "down").Select(each =>
        {
            var (isCopy, leads) = (each.Member.Kind == "standby", each.Member.Name == "n1");
            return With(each.Condition, new GroupStatus
            {
                Group = "bank",
                Node = each.Member.Name,
                Role = isCopy ? "Standby" : leads ? "Leader" : "Follower",
                Leader = isCopy ? null : "n1",
                Term = 2,
                FirstLogIndex = 50,
                LastLogIndex = 100,
                Members = members,
                IsHealthy = true,
                UnreachableMembers = leads ? NamesWith("unreachable")
                    : each.Condition == "apart" ? [.. NamesWith("apart").Concat(NamesWith("returned")).Except([each.Member.Name])]
                    : [],
                LaggingMembers = leads ? NamesWith("lagging") : [],
            });
        });
        return new GroupObservation(members, [.. statuses]);

        string[] NamesWith(string condition) =>
            [.. written.Where(each => each.Condition == condition).Select(static each => each.Member.Name)];
    }

    private static GroupStatus With(string? condition, GroupStatus status) => condition switch
    {
        "asleep" => status with { IsAsleep = true },
        "campaigning" => status with { Role = "PreCandidate", Leader = null },
        "old-term" => status with { Term = 1 },
        "short-log" => status with { LastLogIndex = 10 },
        "replaying" => status with { IsReplaying = true },
        "stuck" => status with { IsHealthy = false, FaultKind = ReplicaFault.HandlerStuck, Fault = "Stuck." },
        "historical" => With("stuck", status) with { FaultCode = ReasonCode.StuckHistoricalQuery },
        "historical-replaying" => With("historical", status) with { IsReplaying = true },
        "diverged" => status with { IsHealthy = false, FaultKind = ReplicaFault.Diverged, Fault = "Diverged." },
        "resting" => status with { Role = "Resting", Leader = null, IsHealthy = false, FaultKind = ReplicaFault.DiskFault, Fault = "" },
        "unknown-fault" => status with { IsHealthy = false, FaultKind = (ReplicaFault)200, Fault = "New." },
        "recovering" => status with { Role = "Recovering", Leader = null, IsHealthy = false },
        "warning" => status with { SnapshotFault = "Full." },
        "en" or "de" => status with { Culture = condition },
        "complete" => status with { MissingPlatformData = PlatformData.None },
        "no-icu" => status with { MissingPlatformData = PlatformData.Icu },
        "no-zones" => status with { MissingPlatformData = PlatformData.TimeZones },
        "restore-ignored" => status with { RestoreWarning = "Ignored." },
        "partly-lost" => status with { PartialTransactions = "Lost." },
        "fetching" => status with { MissingEvents = 7 },
        _ => status,
    };
}
