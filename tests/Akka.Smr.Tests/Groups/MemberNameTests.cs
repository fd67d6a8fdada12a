using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Ownership;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests the names that <c>follow-cluster</c> keeps in the folders of the embedded journal.</summary>
public sealed class MemberNameTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_folder_keeps_its_name_and_an_emptied_one_gets_another()
    {
        var own = $"akka.persistence.smr.b {{ journal.folder = \"{PathOf("b")}\", snapshot-store.folder = \"{PathOf("b")}\" }}";
        var first = await NamesOf(own, "a", "b");
        Directory.Delete(PathOf("b"), recursive: true);

        var second = await NamesOf(own, "a", "b");

        Assert.Matches("^node-[0-9a-f]{12}$", first[0]);
        Assert.Equal(first[0], first[1]);
        Assert.Equal(first[0], second[0]);
        Assert.NotEqual(first[1], second[1]);
        Assert.Equal(second[1], await File.ReadAllTextAsync(PathOf("b/member-names/b.group")));
    }

    [Fact]
    public async Task Folder_with_earlier_data_keeps_the_name_of_that_member()
    {
        var system = Create("akka.actor.provider = local\nakka.smr.node-name = \"db:4051\"");
        try
        {
            await Smr.Get(system).Start("a", Props.Create<Counter>()).Ask<int>(1, Timeout);
            await Polling.Until(
                "a mark", () => _folder.Files.Any(static file => file.Directory!.Name.Contains("-mark-", StringComparison.Ordinal)));
        }
        finally
        {
            await system.Terminate();
        }

        var names = await NamesOf("", "a", "b");

        Assert.Equal("db:4051", names[0]);
        Assert.StartsWith("node-", names[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Name_of_a_region_comes_from_its_shards_or_else_from_its_shared_marks()
    {
        string[] ids = ["smr:orders.7:n1:1f:mark", "smr:orders:n2:2f:mark", "smr:orders.x:n3:3f:mark", "smr:=marks:orders:n4"];
        var region = new RestoreTarget("orders", IsRegion: true);

        Assert.Equal(["n1"], MemberNameStore.NamesIn(ids, region, "orders"));
        Assert.Equal(["n4"], MemberNameStore.NamesIn(ids[1..], region, "orders"));
    }

    private string PathOf(string name) => Path.Combine(_folder.Path, name).Replace('\\', '/');

    private ActorSystem Create(string settings) => ActorSystem.Create("names", ConfigurationFactory.ParseString($$"""
        akka.loglevel = OFF
        akka.persistence {
          journal.plugin = akka.persistence.journal.log
          snapshot-store.plugin = akka.persistence.snapshot-store.files
          log.folder = "{{PathOf("common")}}"
        }
        {{settings}}
        """).WithFallback(LogPersistence.DefaultConfig));

    private async Task<string[]> NamesOf(string settings, params string[] groups)
    {
        var system = (ExtendedActorSystem)Create(settings);
        try
        {
            _ = Smr.Get(system);
            return
            [
                .. groups.Select(group => GroupSettings.Create(group, system.Settings.Config) with { FollowCluster = true })
                    .Select(group => MemberNameStore.Complete(system, group, isRegion: false).NodeName),
            ];
        }
        finally
        {
            await system.Terminate();
        }
    }

    private sealed class Counter : StateMachineActor<int>
    {
        public Counter()
            : base(0)
        {
            Command<int>(static (sum, amount) => (sum + amount, sum + amount));
            Snapshot<int>(static sum => sum, static sum => sum);
        }
    }
}
