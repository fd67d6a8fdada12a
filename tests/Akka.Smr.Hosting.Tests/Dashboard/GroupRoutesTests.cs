using System.Net;
using System.Text.Json.Nodes;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>Tests the JSON API for status queries and admin requests.</summary>
[Trait("Category", "Slow")]
public sealed class GroupRoutesTests(GroupOfOne group) : IClassFixture<GroupOfOne>, IAsyncLifetime
{
    private Site _site = null!;

    public async Task InitializeAsync() => _site = await Site.Start(group.System);

    public async Task DisposeAsync() => await _site.DisposeAsync();

    [Fact]
    public async Task Group_list_status_log_and_digest_are_readable()
    {
        var summary = (await _site.Get("smr/groups"))["groups"]!.AsArray().Single()!;
        Assert.Equal(
            ("store", "Leader", "n1", true),
            ((string?)summary["name"], (string?)summary["role"], (string?)summary["leader"], (bool)summary["healthy"]!));

        var status = await _site.Get("smr/store/status");
        Assert.Equal(("n1", "Leader", "n1"), ((string?)status["node"], (string?)status["role"], (string?)status["leader"]));
        Assert.True((long)status["log_bytes"]! > 0);
        Assert.Equal(
            (long)status["first_log"]!, (long)(await _site.Get($"smr/store/log?from={status["first_log"]}"))["entries"]![0]!["index"]!);
        Assert.Equal(64, ((string)(await _site.Get("smr/store/digest"))["digest"]!).Length);
    }

    [Fact]
    public async Task A_snapshot_is_taken_on_the_member_that_is_named()
    {
        await Done("snapshot?on=n1", "");
        await Polling.Until("its size is told", () => _site.Get("smr/store/status"), status => (long)status["snapshot_bytes"]! > 0);
        Assert.Equal(0, (long?)(await _site.Get("smr/store/status"))["missing_events"]);
        var events = (await _site.Get("smr/store/members"))["events"]!.AsArray();
        Assert.Contains(
            events, happened => ((string)happened!["text"]!).StartsWith("A snapshot covers the log up to", StringComparison.Ordinal));
        Assert.Contains("choose one of n1", await Refused("snapshot?on=n9", "", HttpStatusCode.BadRequest), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Leases_sessions_and_priorities_are_changed()
    {
        await Done("lease", """{"duration_ms":900,"max_drift_ms":100}""");
        await Done("sessions", """{"window_commands":512}""");
        await Done("members", """{"prioritize":{"name":"n1","priority":2}}""");
        var status = await _site.Get("smr/store/status");
        Assert.Equal(
            (900, 512, 2),
            ((int)status["lease"]!["duration_ms"]!, (int)status["sessions"]!["window_commands"]!,
                (int)status["members"]![0]!["priority"]!));
        await Done("lease", "{}");
        Assert.Null((await _site.Get("smr/store/status"))["lease"]);
    }

    [Fact]
    public async Task Lease_without_a_drift_gets_that_of_the_settings_or_keeps_a_greater_one()
    {
        Assert.Equal(100, await DriftAfter("""{"duration_ms":900}"""));
        Assert.Equal(0, await DriftAfter("""{"duration_ms":900,"max_drift_ms":0}"""));
        Assert.Equal(100, await DriftAfter("""{"duration_ms":900}"""));
        Assert.Equal(200, await DriftAfter("""{"duration_ms":900,"max_drift_ms":200}"""));
        Assert.Equal(200, await DriftAfter("""{"duration_ms":950}"""));
        await Done("lease", "{}");

        async Task<int> DriftAfter(string request)
        {
            await Done("lease", request);
            return (int)(await _site.Get("smr/store/status"))["lease"]!["max_drift_ms"]!;
        }
    }

    [Fact]
    public async Task Commit_quorum_is_changed_unless_it_is_missing_or_too_large()
    {
        await Done("commit-quorum", """{"size":0}""");
        Assert.Contains("1 of 1", await Refused("commit-quorum", """{"size":2}""", HttpStatusCode.Conflict), StringComparison.Ordinal);
        Assert.Contains("size is missing", await Refused("commit-quorum", "{}", HttpStatusCode.BadRequest), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("transfer", "nonsense", "JSON")]
    [InlineData("transfer", "[]", "JSON")]
    [InlineData("transfer", "", "JSON")]
    [InlineData("transfer", """{"to":{}}""", "to must be a string")]
    [InlineData("transfer", """{"to":"\ud800"}""", "to must be valid Unicode")]
    [InlineData("members", "{}", "add, promote, prioritize or remove")]
    [InlineData("members", """{"add":{"address":"127.0.0.1:1"}}""", "name is missing")]
    [InlineData("members", """{"add":{"name":"n4"}}""", "address is missing")]
    [InlineData("members", """{"add":{"name":"n4","address":"nowhere"}}""", "host:port")]
    [InlineData("members", """{"add":{"name":"n4","address":"127.0.0.1:1","kind":"king"}}""", "[king]")]
    [InlineData("members", """{"add":[]}""", "add must be a JSON object")]
    [InlineData("members", """{"remove":{}}""", "name is missing")]
    [InlineData("members", """{"remove":{"name":[]}}""", "name must be a string")]
    [InlineData("members", """{"promote":7}""", "must be a JSON object")]
    [InlineData("members", """{"prioritize":{"name":"n1","priority":"high"}}""", "priority must be a whole number")]
    [InlineData("members", """{"prioritize":{"name":"n1"}}""", "priority is missing")]
    [InlineData("lease", """{"duration_ms":-1}""", "duration_ms must be between 0 and 86400000")]
    [InlineData("sessions", """{"window_commands":2147483648}""", "window_commands must be between")]
    public async Task Malformed_request_returns_400_with_the_reason(string path, string body, string expected) =>
        Assert.Contains(expected, await Refused(path, body, HttpStatusCode.BadRequest), StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"promote":"n8"}""", "No member is called n8: choose one of n1.")]
    [InlineData("""{"promote":{"name":8}}""", "No member is called 8")]
    [InlineData("""{"prioritize":{"name":"n1","priority":4}}""", "between 0 and 3")]
    public async Task Change_rejected_by_the_group_returns_409(string body, string expected) =>
        Assert.Contains(expected, await Refused("members", body, HttpStatusCode.Conflict), StringComparison.Ordinal);

    [Fact]
    public async Task Leadership_transfer_without_another_member_suggests_adding_one() =>
        Assert.Contains("add one first", await Refused("transfer", "{}", HttpStatusCode.ServiceUnavailable), StringComparison.Ordinal);

    [Fact]
    public async Task Unknown_group_returns_404()
    {
        var answer = await _site.Http.GetAsync("smr/nobody/status");
        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        Assert.Contains("choose one of store", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.BadRequest, (await _site.Http.GetAsync("smr/store/log?from=x")).StatusCode);
    }

    private async Task Done(string path, string body)
    {
        var answer = await _site.Change("smr/store", path, body);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>Asserts that a request is rejected with the given status, and returns the error and its detail.</summary>
    private async Task<string> Refused(string path, string body, HttpStatusCode status)
    {
        var answer = await _site.Change("smr/store", path, body);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.StatusCode == status, $"{answer.StatusCode}: {text}");
        var failure = JsonNode.Parse(text)!;
        return $"{failure["error"]} {failure["detail"]}";
    }
}
