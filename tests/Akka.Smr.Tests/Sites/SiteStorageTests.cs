using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Log;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Names;
using Xunit;
using Kit = Akka.TestKit.Xunit2.TestKit;

namespace Akka.Smr.Tests.Sites;

/// <summary>Restarts one node of the initial primary, east, with different stores for the role of its site.</summary>
[Trait("Category", "Slow")]
public sealed class SiteStorageTests : IDisposable
{
    private const string Embedded = "akka.persistence.snapshot-store.files";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly SiteRecord WestPromoted = new(1, "west", SiteChange.Promotion) { IsComplete = true };

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("akka-smr-site-");

    private string DataFolder => FolderOf("data");

    private string DefaultStore => $"akka.persistence {{ snapshot-store.plugin = \"{Embedded}\", log.folder = \"{FolderOf("common")}\" }}";

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public void Halted_node_that_gets_a_default_store_takes_no_role_until_its_folder_is_named()
    {
        Store("", WestPromoted);

        using (var node = Create(DefaultStore))
        {
            node.Sys.EventStream.Subscribe(node.TestActor, typeof(Error));
            var site = Smr.Get(node.Sys).Site;

            Assert.Contains($"in the folder \"{DataFolder}\"", node.ExpectMsg<Error>(Patience).ToString(), StringComparison.Ordinal);
            Assert.Equal(SiteRole.Starting, site.Role);
        }

        AssertHalted($"""
            {DefaultStore}
            akka.smr.site.snapshot-plugin-id = "{Embedded}"
            akka.persistence.smr.smr-site.snapshot-store.folder = "{DataFolder}"
            """);
    }

    [Fact]
    public void Role_in_a_default_store_is_used_even_if_the_data_folder_has_one_too()
    {
        Store(DefaultStore, WestPromoted);
        Store("", SiteRecord.Initial("east"));

        AssertHalted(DefaultStore);
    }

    private string FolderOf(string name) => Path.Combine(_root.FullName, name).Replace('\\', '/');

    private void Store(string settings, SiteRecord record)
    {
        using var node = Create(settings);
        _ = Smr.Get(node.Sys);

        // The node ignores requests until it has read its store, and replies once the record is durable.
        node.AwaitAssert(
            () =>
            {
                node.Sys.ActorSelection($"/system/{GroupPaths.Site}").Tell(new SiteRequest(1, SiteStep.Update, record), node.TestActor);
                Assert.Equal(record, node.ExpectMsg<SiteReport>(TimeSpan.FromMilliseconds(500)).State.Record);
            },
            Patience);
    }

    private void AssertHalted(string settings)
    {
        using var node = Create(settings);
        var site = Smr.Get(node.Sys).Site;
        node.AwaitAssert(() => Assert.Equal(SiteRole.Halted, site.Role), Patience);
    }

    private Kit Create(string settings) => new(ConfigurationFactory.ParseString($$"""
        akka.loglevel = ERROR
        akka.persistence.smr.bank.snapshot-store.folder = "{{DataFolder}}"
        akka.smr.node-name = e1
        akka.smr.site {
          name = east
          initial-primary = east
          nodes { east = ["e1=akka.tcp://s@east:1"], west = ["w1=akka.tcp://s@west:1"] }
        }
        {{settings}}
        """).WithFallback(LogPersistence.DefaultConfig));
}
