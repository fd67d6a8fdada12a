using System.Net;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>Tests read-only tokens, and the log of administrative requests.</summary>
[Trait("Category", "Slow")]
public sealed class AuditLogTests(GroupOfOne group) : IClassFixture<GroupOfOne>
{
    private const string Token = "0123456789abcdef";
    private const string Reader = "fedcba9876543210";

    [Theory]
    [InlineData(Token)]
    [InlineData(Reader)]
    [InlineData(null)]
    public async Task Read_only_token_shows_the_status_but_neither_data_nor_actions(string? administrator)
    {
        await using var site =
            await Site.Start(group.System, app => app.MapSmr().RequireBearerToken(administrator).AllowReadOnlyToken(Reader));

        Assert.Equal(HttpStatusCode.Unauthorized, (await site.Http.GetAsync("smr")).StatusCode);
        site.Http.DefaultRequestHeaders.Authorization = new("Bearer", Reader);
        foreach (var route in new[] { "smr", "smr/overview", "smr/store/members" })
            Assert.Equal(HttpStatusCode.OK, (await site.Http.GetAsync(route)).StatusCode);
        foreach (var route in new[] { "smr/backup", "smr/store/backup", "smr/store/events", "smr/store/journal" })
            Assert.Equal(HttpStatusCode.Forbidden, (await site.Http.GetAsync(route)).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await site.Change("smr/store", "snapshot", "")).StatusCode);
    }

    [Fact]
    public async Task Changes_and_denials_are_logged_with_their_callers_but_the_status_is_not()
    {
        using var log = new Lines();
        await using var site = await Site.Start(
            group.System,
            static app => app.MapSmr().RequireBearerToken(Token),
            services => services.AddLogging(logging => logging.AddProvider(log).AddFilter(static (name, _) => name == "Akka.Smr.Audit")));

        await site.Http.GetAsync("smr/store/events?id=ann");
        site.Http.DefaultRequestHeaders.Authorization = new("Bearer", "a guess");
        await site.Http.GetAsync("smr/groups");
        site.Http.DefaultRequestHeaders.Authorization = new("Bearer", Token);
        await site.Get("smr/store/status");
        await site.Post("smr/store/admin/members", "{\"remove\":\n{}}");

        Assert.Equal("anonymous at 127.0.0.1 was denied GET /smr/store/events", await log.Next());
        Assert.Equal("anonymous at 127.0.0.1 was denied GET /smr/groups", await log.Next());
        Assert.Equal("token 9f9f5111 at 127.0.0.1 requests POST /smr/store/admin/members", await log.Next());
        Assert.Equal(
            """token 9f9f5111 at 127.0.0.1: POST /smr/store/admin/members ended with status 400. Arguments: [{"remove": {}}]""",
            await log.Next());

        await site.Post("smr/store/admin/ledger", """{"entry":"c2VjcmV0"}""");
        Assert.EndsWith("requests POST /smr/store/admin/ledger", await log.Next(), StringComparison.Ordinal);
        Assert.EndsWith("Arguments: [an entry]", await log.Next(), StringComparison.Ordinal);
    }

    private sealed class Lines : ILoggerProvider, ILogger
    {
        private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();

        public Task<string> Next() => _lines.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(30));

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            _lines.Writer.TryWrite(formatter(state, exception));

        public void Dispose() => _lines.Writer.TryComplete();
    }
}
