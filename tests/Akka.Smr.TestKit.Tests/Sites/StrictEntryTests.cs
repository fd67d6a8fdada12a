using System.Globalization;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;
using static Akka.Smr.TestKit.Tests.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Tests.Sites;

/// <summary>A group logs strict entries only when its standby can read them.</summary>
public sealed class StrictEntryTests
{
    [Fact]
    public void Strict_entries_wait_for_the_whole_standby_and_continue_after_a_restart_without_it() => RunStopped(
        1,
        sites =>
        {
            sites.Machine = Props.Create<Machine>();
            sites.Start([.. East, "w1", "w2"]);
            Assert.False(IsStrict(sites));
            Assert.Contains("or later: w3.", Assert.Single(FormatWarnings(sites)), StringComparison.Ordinal);
            var probe = new Probe { Included = "sent" };
            Assert.Contains("need version 1.2.0", sites.Await(sites["e1"].Execute<Probe>(probe)).Detail, StringComparison.Ordinal);

            sites.Start("w3");
            sites.World.RunFor(TimeSpan.FromSeconds(5));
            Assert.True(IsStrict(sites));
            Assert.Empty(FormatWarnings(sites));
            Assert.Equal(probe, sites.Await(sites["e1"].Execute<Probe>(probe)).Value);

            sites.World.RunFor(TimeSpan.FromSeconds(5));
            Assert.All(East, node => Assert.True(sites.Await(sites[node].TakeSnapshot()).IsDone));
            sites.Crash([.. East, "w3"]);
            sites.Start("e1", "e2");
            Assert.True(IsStrict(sites));
        },
        "akka.smr.site.retain-for = 0 s\nakka.smr.group.raft.trailing-entries = 0");

    [Fact]
    public void Site_status_names_a_standby_node_with_another_culture() => RunStopped(1, sites =>
    {
        sites.Start([.. East, "w1", "w2"]);
        var usual = CultureInfo.CurrentCulture;
        CultureInfo.CurrentCulture = new CultureInfo("") { NumberFormat = { NumberDecimalSeparator = "!" } };
        sites.Start("w3");
        CultureInfo.CurrentCulture = usual;

        sites.AwaitStatus("e1", static status => status.Problems.Any(
            static problem => problem.Contains("234!5; 12/31/2000) on w3.", StringComparison.Ordinal)));
    });

    private static List<string> FormatWarnings(SiteWorld sites) =>
        [.. East.Select(node => sites.Await(sites[node].Status()).FormatWarning).OfType<string>()];

    private static bool IsStrict(SiteWorld sites)
    {
        sites.Until(() => sites["e1"].Execute<int>("publish"), static result => result.IsDone);
        sites.World.RunFor(TimeSpan.FromSeconds(1));
        return sites.Await(sites["e1"].ReadEvents(0))[^1].Event is Probe { Included: not null };
    }

    /// <summary>An event whose member the earlier formats do not store.</summary>
    public sealed record Probe
    {
        [JsonInclude]
        internal string? Included { get; init; }
    }

    public sealed class Machine : StateMachineActor
    {
        public Machine()
        {
            Command<string>(text =>
            {
                Publish(new Probe { Included = text });
                return 0;
            });
            Command<Probe>(static probe => probe);
            Snapshot(() => 0, _ => { });
        }
    }
}
