using System.Data.Common;
using System.Text.Json;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Smr.Aggregates.History.Tests.Projections.Manual;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Hosting;
using Akka.Smr.Projections;
using Akka.Smr.StateMachines;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Npgsql;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Runs projections with dependency injection: one of a region with Dapper, and one of an actor with EF Core.</summary>
public sealed class HostedProjectionTests
{
    [Fact]
    public async Task Hosted_projections_fill_sqlite_and_a_stop_degrades_only_their_check()
    {
        await using var database = await TestDatabase.Sqlite();
        await Run(database);
    }

    [PostgreSqlFact]
    [Trait("Category", "Long")]
    public async Task Hosted_projections_fill_postgresql_and_a_stop_degrades_only_their_check()
    {
        await using var database = await TestDatabase.PostgreSql();
        await Run(database);
    }

    private static async Task Run(TestDatabase database)
    {
        await using var app = await Start(database);
        using var deadline = new CancellationTokenSource(Polling.DefaultTimeout);
        var smr = Smr.Get(app.Services.GetRequiredService<ActorSystem>());
        var health = app.Services.GetRequiredService<HealthCheckService>();
        var accounts = app.Services.GetRequiredService<ActorRegistry>().Get<Manual.Account>();

        foreach (var cents in new[] { 200, 50 })
        {
            await accounts.Ask<long>(new ShardingEnvelope("ann", new Manual.Deposit(cents)), deadline.Token);
            Assert.True((await smr.Client("diary").Execute<int>(new Write($"{cents}"))).IsDone);
        }

        await smr.Projection("balances").WaitFor("ann", deadline.Token);
        await smr.Projection("entries").WaitUntilCurrent(deadline.Token);

        Assert.Equal([250], await database.Query<long>("select cents from balances"));
        Assert.Equal([(1, "200"), (2, "50")], await database.Query<(long, string)>("select \"Id\", \"Text\" from \"Entries\" order by 1"));
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync(static check => check.Tags.Contains("projections"))).Status);
        AssertMistakesAreRefused(smr, database);

        await database.Execute("update smr_projections set token = 0, positions = '0:99:1' where name = 'entries'");
        var degraded = await Polling.Until(
            "the check is degraded",
            async () => (await health.CheckHealthAsync()).Entries["akka.smr.projections"],
            static check => check.Status == HealthStatus.Degraded);

        Assert.Contains("entries has stopped", degraded.Description);
        Assert.DoesNotContain("Raise its version", degraded.Description);
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync(static check => check.Tags.Contains("ready"))).Status);
        await Assert.ThrowsAnyAsync<InvalidOperationException>(() => smr.Projection("entries").WaitUntilCurrent(deadline.Token));
        using var http = new HttpClient();
        var overview = await http.GetFromJsonAsync<JsonElement>($"{app.Urls.Single()}/smr/overview");
        Assert.Equal(
            ["balances False", "entries True"],
            overview.GetProperty("projections").EnumerateArray()
                .Select(static one => $"{one.GetProperty("name")} {one.GetProperty("degraded")}"));
        Assert.DoesNotContain("Raise its version", $"{overview}");
        Assert.Contains("Raise its version", await http.GetStringAsync($"{app.Urls.Single()}/operators/overview"));
        await app.StopAsync();
        Assert.Equal([""], await database.Query<string>("select runner from smr_projections where name = 'balances'"));
    }

    private static void AssertMistakesAreRefused(Smr smr, TestDatabase database)
    {
        Assert.Contains("already runs", Refusal(() => smr.RunProjection("accounts", new Balances(), database.Source)));
        Assert.Contains(nameof(ActorSqlProjection), Refusal(() => smr.RunProjection("diary", new Texts("texts"), database.Source)));
        Assert.Contains("was not started", Refusal(() => smr.RunProjection("acounts", new Texts("texts"), database.Source)));
        Assert.Contains("[balances, entries]", Refusal(() => smr.Projection("balance").WaitFor("ann")));
        Assert.Contains("WaitUntilCurrent", Refusal(() => smr.Projection("entries").WaitFor("ann")));
        Assert.Contains("still runs", Refusal(() => smr.RetireProjection("accounts", "balances")));

        static string Refusal(Func<Task> call) => Assert.Throws<InvalidOperationException>(() => { _ = call(); }).Message;
    }

    private static async Task<WebApplication> Start(TestDatabase database)
    {
        var port = FreePorts.Take(1)[0];
        string[] members = [$"n1=akka.tcp://shop@127.0.0.1:{port}"];
        var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddHealthChecks();
        builder.Services.AddSingleton(database.Source).AddScoped<EntryFormat>().AddAkka("shop", akka => akka
            .AddHocon(
                $$"""
                akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} } }
                akka.smr { projections.takeover-after = 1 s, group.request-timeout = 30 s, region.replicas = 1 }
                """,
                HoconAddMode.Prepend)
            .WithProjection<Balances>("accounts")
            .WithAggregates<Manual.Account>("accounts", configure: region => (region.Members, region.InMemory) = (members, true))
            .WithReplicatedActor<Diary>("diary", diary => (diary.Members, diary.InMemory) = (members, true))
            .WithProjection<Entries>("diary", database.Source));
        var app = builder.Build();
        app.MapSmr().AllowAnonymous();
        app.MapSmr("/operators").AllowAnonymousFullAccess();
        await app.StartAsync();
        return app;
    }

    private sealed class Diary : StateMachineActor
    {
        private int _count;

        public Diary()
        {
            Command<Write>(write =>
            {
                Publish(new Written(write.Text));
                return ++_count;
            });
            Snapshot(() => _count, saved => _count = saved);
        }
    }

    /// <summary>A scoped service, which fails if an instance is used for two transactions.</summary>
    private sealed class EntryFormat
    {
        private int _uses;

        public List<Entry> Of(IReadOnlyList<PublishedEvent> events) => ++_uses == 1
            ? [.. events.Select(static one => new Entry(one.Sequence, ((Written)one.Event).Text))]
            : [new Entry(-1, "The scope was used again.")];
    }

    private sealed record Entry(long Id, string Text);

    private sealed class DiaryContext(DbContextOptions options) : DbContext(options)
    {
        public DbSet<Entry> Entries => Set<Entry>();
    }

    private sealed class Entries(EntryFormat format) : ActorSqlProjection("entries", version: 1)
    {
        public override async Task Reset(DbTransaction transaction, CancellationToken cancellationToken)
        {
            await using var context = await Enlist(transaction, cancellationToken);
            await context.Database.ExecuteSqlRawAsync(context.Database.GenerateCreateScript(), cancellationToken);
        }

        public override async Task Apply(
            IReadOnlyList<PublishedEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
        {
            await using var context = await Enlist(transaction, cancellationToken);
            context.Entries.AddRange(format.Of(events));
            await context.SaveChangesAsync(cancellationToken);
        }

        private static async Task<DiaryContext> Enlist(DbTransaction transaction, CancellationToken cancellationToken)
        {
            var (connection, options) = (transaction.Connection!, new DbContextOptionsBuilder());
            options = connection is NpgsqlConnection ? options.UseNpgsql(connection) : options.UseSqlite(connection);
            var context = new DiaryContext(options.Options);
            await context.Database.UseTransactionAsync(transaction, cancellationToken);
            return context;
        }
    }
}
