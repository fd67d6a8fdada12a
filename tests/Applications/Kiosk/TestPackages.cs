using Akka.Actor;
using Akka.Hosting;
using Akka.Smr;
using Akka.Smr.Coordination;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Hosting;
using Akka.Smr.Persistence.Hosting;
using Akka.Smr.Topics;
using Akka.Smr.Topics.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Kiosk;

/// <summary>Adds what only the tests need. Like the application's own routes, each POST adds one to a count, and returns it.</summary>
internal static class TestPackages
{
    /// <summary>With the variable PACKAGES, adds the journal, topics, the coordination store and a group with a large state.</summary>
    public static AkkaConfigurationBuilder WithTestPackages(this AkkaConfigurationBuilder akka, IConfiguration settings)
    {
        if (settings["PACKAGES"] is null)
            return akka;
        var folder = settings["DATA_FOLDER"];
        var backups = settings["BACKUP_DIRECTORY"];
        return akka
            .WithReplicatedActor<Stockroom>("stockroom", Follow)
            .WithReplicatedTopics(Follow)
            .WithReplicatedJournal(options =>
            {
                options.FollowCluster = true;
                options.BootstrapExpect = 3;
                options.DataFolder = folder;
                options.BackupDirectory = backups;
            })
            .WithSmrLease(options => options.DataFolder = folder)
            .AddHocon(
                $$"""akka.smr.groups.coordination { follow-cluster = on, bootstrap-expect = 3, backup.directory = "{{backups}}" }""",
                HoconAddMode.Prepend);

        void Follow(ReplicatedActorOptions options)
        {
            options.FollowCluster = true;
            options.BootstrapExpect = 3;
            options.DataFolder = folder;
            options.BackupDirectory = backups;
        }
    }

    public static void MapTestRoutes(this WebApplication app)
    {
        app.MapGet("/checks", async (HealthCheckService checks) => string.Join('\n', (await checks.CheckHealthAsync()).Entries
            .Select(static check => $"{check.Key} is {check.Value.Status}: {check.Value.Description}")));
        app.MapPost("/stockroom/{key}", (string key, IRequiredActor<Stockroom> stockroom) =>
            stockroom.ActorRef.Ask<Balance>(new SmrKeyedCommand(new Deposit(1), key)));
        app.MapPost("/journal/{key}", (string key, ActorSystem system) =>
            system.ActorOf(Props.Create<Visits>()).Ask<Balance>(key, TimeSpan.FromMinutes(1)));
        app.MapPost("/keys/{key}", async (string key, ActorSystem system) =>
        {
            var keys = Coordination.Get(system).Keys;
            await keys.Put($"visits/{key}", "");
            return new Balance((await keys.List(KeyRange.Prefix("visits/"))).Entries.Count);
        });
        app.MapPost("/topic/{key}", async (string key, ActorSystem system) =>
        {
            var topics = ReplicatedTopics.Get(system).Client();
            if (key == "1")
                await topics.Create("visits", partitions: 1);
            return new Balance((int)(await topics.Send("visits", key, value: [1])).Offset + 1);
        });
    }
}
