using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Log;
using Akka.Smr.Tests.Groups;
using Xunit;

namespace Akka.Smr.Tests.Docs;

/// <summary>Follows the steps of "Add Akka.Smr to an existing cluster" in an application that has a journal of its own.</summary>
public sealed class GettingStartedPageTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Group_uses_the_folder_and_persistent_actors_keep_their_journal_in_either_order_of_the_settings(bool isStepFirst)
    {
        using var folder = new TemporaryFolder();
        var page = await File.ReadAllTextAsync(Repository.PathOf("docs/getting-started.md"));
        Config step = page.Split("## Add Akka.Smr to an existing cluster")[1].Split("```hocon")[1].Split("```")[0]
            .Replace("\"data\"", $"\"{folder.Path.Replace('\\', '/')}\"", StringComparison.Ordinal);
        Config application = """
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.persistence.journal.plugin = "akka.persistence.journal.inmem"
            akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
            akka.smr.group.request-timeout = 60 s
            """;
        var both = isStepFirst ? step.WithFallback(application) : application.WithFallback(step);
        var system = ActorSystem.Create("bank", both.WithFallback(SmrDefaults.Config).WithFallback(LogPersistence.DefaultConfig));
        try
        {
            var accounts = Smr.Get(system).Start("accounts", Props.Create<StorageTests.Adder>());
            Assert.Equal(3, await accounts.Ask<int>(new StorageTests.Add(3), WaitTimeout));

            Assert.NotEmpty(folder.Files);
            Assert.Equal(
                "akka.persistence.journal.inmem akka.persistence.snapshot-store.inmem",
                await system.ActorOf(Props.Create<Cart>()).Ask<string>("plugins", WaitTimeout));
        }
        finally
        {
            await system.Terminate();
        }
    }

    private sealed class Cart : ReceivePersistentActor
    {
        public Cart() => CommandAny(_ => Sender.Tell($"{Journal.Path.Name} {SnapshotStore.Path.Name}"));

        public override string PersistenceId => "cart";
    }
}
