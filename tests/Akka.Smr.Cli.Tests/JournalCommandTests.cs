using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Smr.Cli.Http;
using Akka.Smr.Hosting;
using Akka.Smr.Persistence.Hosting;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

[Trait("Category", "Slow")]
public sealed class JournalCommandTests : IDisposable
{
    private const string Id = "cart/größe &1";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-journal-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Journal_lists_the_snapshots_and_events_of_an_id_only_to_callers_with_full_access()
    {
        var site = $"http://127.0.0.1:{FreePorts.Take(1)[0]}";
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(site);
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF, smr.persistence.page-events = 2 }", HoconAddMode.Prepend)
            .WithReplicatedJournal(options => options.DataFolder = _folder.FullName)
            .WithReplicatedActor<Accounts>("accounts", options => options.DataFolder = _folder.FullName));
        await using var app = builder.Build();
        app.MapSmr("/smr").RequireBearerToken(DepotApp.Token);
        app.MapSmr("/public").AllowAnonymousReadOnly();
        await app.StartAsync();
        foreach (var id in new[] { Id, "later" })
        {
            await app.Services.GetRequiredService<ActorSystem>().ActorOf(Props.Create<Cart>(id))
                .Ask<DeleteMessagesSuccess>("fill", Polling.DefaultTimeout);
        }

        var smr = new Tool($"{site}/smr");
        Assert.Collection(
            (await smr.Run("journal", Id)).Expect(ExitCode.Success).Lines,
            static line => Assert.Equal("The highest number is 5. The events up to 1 are deleted.", line),
            static line => Assert.Matches("^snapshot #5 .*Z  System.String  \"state\"$", line),
            static line => Assert.Matches(@"^event #2 .*Z  offset 2  \[money\]  Bank.Depot.Add  {""Number"":7}$", line),
            static line => Assert.Matches("^event #3 .*not shown", line),
            static line => Assert.Matches("^event #4 .*serializer 1 .*\"Name\":\"raw\"", line),
            static line => Assert.Matches("^event #5 .*\"last\"", line));
        Assert.Equal(
            [3, 4], (await smr.Run("--json journal --from 3 --to 4", Id)).Lines.Select(line => JsonNode.Parse(line).Number("sequence")));
        (await smr.Run("journal cart")).Expect(ExitCode.Refused, "no events or snapshots of cart");
        (await smr.Run("journal --group accounts", Id)).Expect(ExitCode.Refused, "not a replicated journal");
        (await new Tool($"{site}/public").Run("journal", Id)).Expect(ExitCode.Denied);
        await app.StopAsync();
    }

    private sealed class Unreadable
    {
        public string Name { get; set => throw new NotSupportedException(); } = "raw";
    }

    private sealed class Cart(string id) : UntypedPersistentActor
    {
        private IActorRef _caller = ActorRefs.Nobody;

        public override string PersistenceId => id;

        protected override void OnCommand(object message)
        {
            if (message is SaveSnapshotSuccess)
                DeleteMessages(1);
            if (message is DeleteMessagesSuccess)
                _caller.Tell(message);
            if (message is not "fill")
                return;
            _caller = Sender;
            string[] tags = ["money"];
            PersistAll<object>(["first", new Tagged(new Add(7), tags), new byte[99_000], new Unreadable()], _ => { });
            Persist("last", _ => SaveSnapshot("state"));
        }

        protected override void OnRecover(object message)
        {
        }
    }
}
