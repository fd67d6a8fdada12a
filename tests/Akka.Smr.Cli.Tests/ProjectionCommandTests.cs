using System.Collections.Concurrent;
using System.Data.Common;
using System.Net;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Calls;
using Akka.Smr.Cli.Http;
using Akka.Smr.Hosting;
using Akka.Smr.Projections;
using Dapper;
using Microsoft.AspNetCore.Builder;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Operates a projection and a subscriber of a running node through the tool.</summary>
[Trait("Category", "Slow")]
public sealed class ProjectionCommandTests(ProjectionCommandTests.Hotel hotel) : IClassFixture<ProjectionCommandTests.Hotel>
{
    private const string Guest = "ann@example.com";
    private const string ReadOnlyToken = $"read-{Bank.Depot.DepotApp.Token}";

    private readonly Tool _operator = new(hotel.Url);
    private readonly Tool _viewer = new(hotel.Url) { Token = ReadOnlyToken };

    [Theory]
    [InlineData("nights", "projection")]
    [InlineData("mails", "subscriber")]
    public async Task Failing_event_is_skipped_and_applied_after_a_fix_and_a_read_only_caller_sees_no_data(string name, string kind)
    {
        hotel.Broken = name;
        await hotel.Book(Guest, -1);
        await hotel.Book($"after-{name}", 1);
        var key = (await Until(name, static status => status.Text("failing_event") is not null)).Text("failing_event")!;

        Assert.Contains($"smr projection skip {name} {key}", (await _operator.Run("projection list")).Out);
        var seen = (await _viewer.Run("projection list --json")).Out;
        Assert.Contains("Only operators see the details.", seen);
        Assert.DoesNotContain(new[] { Guest, key, nameof(FormatException) }, seen.Contains);
        (await _viewer.Run($"projection skip {name} {key} --yes")).Expect(ExitCode.Denied);
        (await _operator.Run($"projection skip {name} {key}")).Expect(ExitCode.NotConfirmed, "--yes");
        (await _operator.Run($"projection skip {name} other --yes")).Expect(ExitCode.Refused);
        (await _operator.Run($"projection skip {name} {key} --yes")).Expect(ExitCode.Success, $"The {kind} {name} has skipped");
        await hotel.WaitUntilCurrent(name);
        Assert.Contains($"after-{name}", await hotel.GuestsOf(name));
        (await _operator.Run($"projection retry-skipped {name}")).Expect(ExitCode.Unhealthy, "events: 0. Still skipped: 1.");

        hotel.Broken = null;
        (await _operator.Run($"projection retry-skipped {name}")).Expect(ExitCode.Success, "events: 1. Still skipped: 0.");
        Assert.Equal(Guest, (await hotel.GuestsOf(name))[^1]);
        Assert.Contains(hotel.Audit, line => line.Contains($"/smr/projections/{name}/skip ended with status 200") && line.Contains(key));
    }

    [Theory]
    [InlineData("nights")]
    [InlineData("mails")]
    public async Task Pause_holds_events_back_until_the_resume_that_the_list_and_the_health_check_name(string name)
    {
        var paused = await _operator.Json($"projection pause {name}");
        await hotel.Book($"paused-{name}", 1);
        await hotel.WaitUntilCurrent(name == "nights" ? "mails" : "nights");

        Assert.Equal("paused", paused["projection"].Text("state"));
        Assert.DoesNotContain($"paused-{name}", await hotel.GuestsOf(name));
        Assert.Contains($"smr projection resume {name}", (await _viewer.Run("projection list")).Out);
        Assert.Contains($"smr projection resume {name}", await hotel.Health());
        Assert.Matches($@"{name} +\w+ +healthy .*smr projection resume {name}", (await _viewer.Run("status")).Out);

        (await _operator.Run($"projection resume {name}")).Expect(ExitCode.Success, "no longer paused");
        await hotel.WaitUntilCurrent(name);
        Assert.Contains($"paused-{name}", await hotel.GuestsOf(name));
    }

    [Fact]
    public async Task Status_exits_with_6_while_a_projection_is_degraded_unless_it_names_a_region()
    {
        (await _viewer.Run("status --wait")).Expect(ExitCode.Success);
        await using var connection = await hotel.Database.OpenConnectionAsync();
        await connection.ExecuteAsync("alter table nights rename to hidden");
        try
        {
            await hotel.Book("without-table", 1);
            await Until("nights", static status => status.Is("degraded"));

            Assert.Matches("nights +projection +degraded", (await _viewer.Run("status")).Expect(ExitCode.Unhealthy).Out);
            (await _viewer.Run("status --json")).Expect(ExitCode.Unhealthy);
            (await _viewer.Run("status stays")).Expect(ExitCode.Success);
        }
        finally
        {
            await connection.ExecuteAsync("alter table hidden rename to nights");
        }

        await hotel.WaitUntilCurrent("nights");
        (await _viewer.Run("status --wait")).Expect(ExitCode.Success);
    }

    [Fact]
    public async Task Rebuild_needs_a_confirmation_and_a_failed_reset_changes_nothing_and_is_not_quoted()
    {
        await hotel.Book("rebuilt", 1);
        await hotel.WaitUntilCurrent("nights");
        await using var connection = await hotel.Database.OpenConnectionAsync();
        await connection.ExecuteAsync("update nights set guest = 'wrong' where guest = 'rebuilt'");

        (await _operator.Run("projection rebuild nights")).Expect(ExitCode.NotConfirmed, "empties the tables of nights");
        hotel.Broken = "reset";
        var failed = await _operator.Run("projection rebuild nights --yes");
        hotel.Broken = null;
        Assert.DoesNotContain(Guest, failed.Expect(ExitCode.Refused, "InvalidOperationException. This node's log").Error);
        Assert.Contains("wrong", await hotel.GuestsOf("nights"));

        (await (_operator with { Typed = "yes" }).Run("projection rebuild nights")).Expect(ExitCode.Success);
        await hotel.WaitUntilCurrent("nights");
        Assert.Equal(["rebuilt"], (await hotel.GuestsOf("nights")).Intersect(["wrong", "rebuilt"]));
    }

    [Fact]
    public async Task Unknown_name_and_missing_key_are_refused_and_a_group_named_projections_keeps_its_routes()
    {
        (await _operator.Run("projection pause night")).Expect(ExitCode.Refused, "It has [mails, nights]. Send the request directly");
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", _operator.Token) } };
        using var body = new StringContent("{}");
        Assert.Equal(HttpStatusCode.BadRequest, (await http.PostAsync($"{hotel.Url}/projections/nights/skip", body)).StatusCode);
        (await _operator.Run("resume projections --yes")).Expect(ExitCode.Refused, "never restored");
    }

    private Task<JsonNode> Until(string name, Predicate<JsonNode> condition) => Polling.Until(
        $"the status of {name}",
        async () => (await _operator.Run("projection list --json")).Json.Items("projections").Single(one => one.Text("name") == name),
        condition);

    public sealed record Book(int Nights);

    public sealed record Booked(int Nights);

    public sealed class Stay : Aggregate<int>
    {
        public Stay()
        {
            Command<Book>((_, book) => Persist(new Booked(book.Nights)).Reply(static nights => nights));
            Event<Booked>(static (nights, booked) => nights + booked.Nights);
        }
    }

    /// <summary>One node, with a projection and a subscriber that a test can break.</summary>
    public sealed class Hotel : IAsyncLifetime
    {
        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-hotel-");
        private WebApplication _app = null!;

        /// <summary>The name of the reader that fails for a negative booking, or "reset".</summary>
        public string? Broken { get; set; }

        public DbDataSource Database { get; private set; } = null!;

        public ConcurrentQueue<string> Mailed { get; } = [];

        public ConcurrentQueue<string> Audit { get; } = [];

        public string Url => $"{_app.Urls.First()}/smr";

        private Smr Node => Smr.Get(_app.Services.GetRequiredService<ActorSystem>());

        public async Task InitializeAsync()
        {
            Database = SqliteFactory.Instance.CreateDataSource($"Data Source={Path.Combine(_folder.FullName, "read.db")};Pooling=false");
            var builder = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0"]);
            builder.Logging.ClearProviders().AddProvider(new AuditLines(Audit));
            builder.Logging.AddFilter(static (category, _) => category == "Akka.Smr.Audit");
            builder.Services.AddHealthChecks();
            builder.Services.AddSingleton(this).AddAkka("hotel", akka => akka
                .AddHocon(
                    "akka { loglevel = OFF, smr { node-name = n1, group.request-timeout = 2 m, projections.takeover-after = 1 s } }",
                    HoconAddMode.Prepend)
                .WithReplicatedActor<SetAsideCommandTests.Alarm>("projections", static options => options.InMemory = true)
                .WithAggregates<Stay>("stays", configure: static options => (options.InMemory, options.Shards) = (true, 1))
                .WithProjection<Nights>("stays", Database)
                .WithSubscriber<Mails>("stays"));
            _app = builder.Build();
            _app.MapSmr().RequireBearerToken(Bank.Depot.DepotApp.Token).AllowReadOnlyToken(ReadOnlyToken);
            await _app.StartAsync();
            await Node.WaitUntilServing(Polling.DefaultTimeout);
            await Task.WhenAll(WaitUntilCurrent("nights"), WaitUntilCurrent("mails"));
        }

        public async Task Book(string guest, int nights) =>
            Assert.True((await Node.Aggregates("stays").Execute<int>(guest, new Book(nights))).IsDone);

        public Task WaitUntilCurrent(string name) => Node.Projection(name).WaitUntilCurrent().WaitAsync(Polling.DefaultTimeout);

        public async Task<List<string>> GuestsOf(string name)
        {
            await using var connection = await Database.OpenConnectionAsync();
            return name == "mails" ? [.. Mailed] : [.. await connection.QueryAsync<string>("select guest from nights order by rowid")];
        }

        public async Task<string?> Health() =>
            (await _app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["akka.smr.projections"].Description;

        public void ThrowIfBroken(string name, IReadOnlyList<AggregateEvent> events)
        {
            if (Broken == name && events.FirstOrDefault(static e => e.Event is Booked { Nights: < 0 }) is { } invalid)
                throw new FormatException($"The booking of {invalid.AggregateId} is invalid.");
        }

        public async Task DisposeAsync()
        {
            await _app.StopAsync();
            await _app.DisposeAsync();
            await Database.DisposeAsync();
            _folder.Delete(recursive: true);
        }
    }

    private sealed class AuditLines(ConcurrentQueue<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            lines.Enqueue(formatter(state, exception));

        public void Dispose()
        {
        }
    }

    private sealed class Nights(Hotel hotel) : SqlProjection("nights", version: 1)
    {
        public override async Task Reset(DbTransaction transaction, CancellationToken cancellationToken)
        {
            await transaction.Connection!.ExecuteAsync("drop table if exists nights; create table nights (guest text)", null, transaction);
            if (hotel.Broken == "reset")
                throw new InvalidOperationException($"{Guest} is locked.");
        }

        public override Task Apply(IReadOnlyList<AggregateEvent> events, DbTransaction transaction, CancellationToken cancellationToken)
        {
            hotel.ThrowIfBroken(Name, events);
            var rows = events.Select(static e => new { e.AggregateId });
            return transaction.Connection!.ExecuteAsync("insert into nights values (@AggregateId)", rows, transaction);
        }
    }

    private sealed class Mails(Hotel hotel) : EventSubscriber("mails", StartAt.Beginning)
    {
        public override Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
        {
            hotel.ThrowIfBroken(Name, events);
            foreach (var e in events)
                hotel.Mailed.Enqueue(e.AggregateId);
            return Task.CompletedTask;
        }
    }
}
