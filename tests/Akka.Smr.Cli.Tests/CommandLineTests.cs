using System.CommandLine;
using System.Text.RegularExpressions;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests invalid command lines, the exit codes of failed requests, and the reference page.</summary>
public sealed class CommandLineTests
{
    private static string Page => File.ReadAllText(Repository.PathOf("docs/reference/cli.md"));

    [Theory]
    [InlineData("stats", "smr --help")]
    [InlineData("members add accounts n4", "smr members add --help")]
    [InlineData("members add accounts n4 h:1 --kind boss", "witness")]
    [InlineData("region split orders one", "one")]
    [InlineData("events accounts --last -1", "--last must be a whole number from 0")]
    [InlineData("events accounts --last 1 --after 2", "either --last or --after")]
    [InlineData("status --timeout 0", "--timeout must be a whole number from 1")]
    [InlineData("status", "Pass --url or set SMR_URL")]
    [InlineData("status --url localhost:8080", "is not an HTTP URL")]
    [InlineData("backup accounts", "--output")]
    [InlineData("backup --output a.backup", "or --all")]
    [InlineData("backup accounts --all --output a.backup", "or --all")]
    public async Task Invalid_command_line_exits_with_2_and_an_explanation(string line, string words)
    {
        var outcome = (await new Tool().Run($"{line} --json")).Expect(ExitCode.Usage, words);
        Assert.Equal("usage", outcome.Json.Text("error"));
    }

    [Theory]
    [InlineData("status --token-file")]
    [InlineData("snapshot accounts --on")]
    public async Task Empty_value_from_an_unset_variable_is_a_usage_error(string line) =>
        (await new Tool().Run(line, "")).Expect(ExitCode.Usage, "is empty");

    [Fact]
    public async Task Events_that_stop_arriving_end_at_the_timeout()
    {
        await using var site = await Serve(static http => Results.Stream(async body =>
        {
            await body.FlushAsync();
            await Task.Delay(Timeout.Infinite, http.RequestAborted);
        }));

        var run = new Tool(site.Urls.First()).Run("events group:accounts --timeout 1");

        (await run.WaitAsync(Polling.DefaultTimeout)).Expect(ExitCode.Unavailable, "timed out");
    }

    [Fact]
    public async Task Status_shows_the_fault_that_keeps_a_replica_from_joining_a_shard()
    {
        await using var site = await Serve(static _ => Results.Text("""
            {"regions":[{"name":"orders"}],"health":"degraded","plan":{},"shards":[{"number":1,"group":"orders.1","health":"degraded",
            "joining":"n2","members":[{"name":"n2","answers":true,"fault":"Wipe its storage.","fault_kind":"Superseded"}]}]}
            """));
        var smr = new Tool(site.Urls.First());

        (await smr.Run("status")).Expect(ExitCode.Unhealthy, "n2: Superseded");
        (await smr.Run("status orders")).Expect(ExitCode.Unhealthy, "orders.1 on n2: Wipe its storage.");
    }

    [Fact]
    public async Task Status_names_the_difference_between_members_that_degrades_a_region()
    {
        await using var site = await Serve(static _ => Results.Text("""
            {"regions":[{"name":"orders"}],"health":"degraded","plan":{},"shards":[{"number":1,"group":"orders.1","health":"degraded",
            "members":[{"name":"n3","answers":true,"healthy":true}],
            "problems":[{"member":"n3","kind":"warning","state":"lacks ICU, unlike n1","detail":"Install ICU."}]}]}
            """));
        var smr = new Tool(site.Urls.First());

        (await smr.Run("status")).Expect(ExitCode.Unhealthy, "n3: lacks ICU, unlike n1");
        (await smr.Run("status orders")).Expect(ExitCode.Unhealthy, "n3 (warning)").Expect(ExitCode.Unhealthy, "on n3: Install ICU.");
    }

    [Theory]
    [InlineData("backup orders.1 --output shard.backup", "smr backup orders")]
    [InlineData("recover orders.1 --yes", "smr recover orders")]
    public async Task Shard_is_not_backed_up_or_recovered_without_its_region(string line, string remedy)
    {
        await using var site = await Serve(static _ => Results.Text("""{"regions":[{"name":"orders"}]}"""));

        (await new Tool(site.Urls.First()).Run(line)).Expect(ExitCode.Usage, remedy);
    }

    [Theory]
    [InlineData("""{"regions":[{"name":"orders"}],"health":"healthy","plan":{"suspended":true}}""")]
    [InlineData("""{"groups":[{"name":"orders"}],"health":"healthy","members":[{"answers":true,"said":{"suspended":true}}]}""")]
    public async Task Status_says_that_a_healthy_region_or_group_has_suspended_its_timers(string response)
    {
        await using var site = await Serve(_ => Results.Text(response));
        var smr = new Tool(site.Urls.First());

        (await smr.Run("status")).Expect(ExitCode.Success, "timers and effects are suspended");
        (await smr.Run("status orders")).Expect(ExitCode.Success, "until smr resume");
    }

    [Fact]
    public async Task Status_of_a_node_that_reports_no_verdict_is_refused_with_the_remedy()
    {
        await using var site = await Serve(static _ => Results.Text("""{"groups":[{"name":"accounts"}],"members":[]}"""));

        (await new Tool(site.Urls.First()).Run("status accounts")).Expect(ExitCode.Refused, "Use the tool of the node's version.");
    }

    [Fact]
    public async Task Replace_waits_for_a_member_whose_node_has_just_started()
    {
        var looks = 0;
        await using var site = await Serve(_ => Results.Text(GroupView(Interlocked.Increment(ref looks) < 5
            ? """ "answers":false """
            : """ "answers":true,"said":{"role":"Follower","fault_kind":"NotAMember"} """)));

        (await new Tool(site.Urls.First()).Run("members replace accounts n3")).Expect(ExitCode.NotConfirmed, "This removes n3");
    }

    [Fact]
    public async Task Remedy_for_a_lost_majority_names_the_commands_of_the_tool()
    {
        await using var site = await Serve(static _ =>
            Results.Json(new { Error = "no_leader", Detail = "Use InspectSurvivors and Recover." }, statusCode: 503));

        (await new Tool(site.Urls.First()).Run("region plan orders")).Expect(ExitCode.Unavailable, "smr survivors and smr recover");
    }

    [Fact]
    public async Task Node_that_is_not_running_is_unavailable_even_for_a_change() =>
        (await new Tool($"http://127.0.0.1:{FreePorts.Take(1)[0]}/smr").Run("transfer accounts")).Expect(
            ExitCode.Unavailable, "Cannot reach");

    [Theory]
    [InlineData(409, """{"error":"invalid_change","detail":"why"}""", 1)]
    [InlineData(503, """{"error":"no_leader","detail":"why"}""", 3)]
    [InlineData(504, """{"error":"unknown","detail":"why"}""", 4)]
    [InlineData(503, "<html>A proxy has lost its connection.</html>", 4)]
    [InlineData(0, "", 4)]
    [InlineData(403, "", 5)]
    [InlineData(302, "", 5)]
    [InlineData(200, "<html>Welcome</html>", 1)]
    public async Task Exit_code_of_a_change_tells_whether_it_may_have_been_made(int status, string body, int code)
    {
        await using var site = await Serve(http =>
        {
            if (status == 0)
                http.Abort();
            return Results.Text(body, statusCode: Math.Max(status, 200));
        });

        (await new Tool(site.Urls.First()).Run("transfer accounts")).Expect((ExitCode)code, body.Contains("why") ? "why" : "");
    }

    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, 6)]
    public async Task Download_that_breaks_off_or_is_corrupt_leaves_no_file(bool breaksOff, int code)
    {
        var folder = Directory.CreateTempSubdirectory("smr-cli-");
        await using var site = await Serve(http =>
        {
            http.Response.ContentLength = breaksOff ? 100 : 8;
            return Results.Stream(body => body.WriteAsync("SMRBACK1"u8.ToArray()).AsTask());
        });

        var outcome = await new Tool(site.Urls.First()).Run("backup group:accounts --output", Path.Combine(folder.FullName, "b"));

        Assert.Empty(folder.GetFiles());
        folder.Delete();
        outcome.Expect((ExitCode)code);
    }

    [Fact]
    public async Task Tool_without_arguments_prints_its_help() => (await new Tool().Run("")).Expect(ExitCode.Success, "survivors <name>");

    [Fact]
    public void Reference_page_names_every_command_option_and_exit_code()
    {
        var root = SmrTool.Define(new Terminal(TextReader.Null, TextWriter.Null, TextWriter.Null, static _ => null));
        var lines = Page.Split('\n');
        foreach (var (path, command) in Leaves("smr", root))
        {
            var row = Assert.Single(lines, line => Regex.IsMatch(line, $@"^\| `{path}[ `]"));
            Assert.All(command.Options, option => Assert.Contains(option.Name, row, StringComparison.Ordinal));
        }

        Assert.All(root.Options, option => Assert.Contains($"`{option.Name}", Page, StringComparison.Ordinal));
        Assert.All(Enum.GetValues<ExitCode>(), code =>
            Assert.Contains($"| {(int)code} | `{Printer.Compact(code).Trim('"')}` |", Page, StringComparison.Ordinal));

        static IEnumerable<(string Path, Command Command)> Leaves(string path, Command command) => command.Subcommands.Count == 0
            ? [(path, command)]
            : command.Subcommands.SelectMany(child => Leaves($"{path} {child.Name}", child));
    }

    /// <summary>Returns the view of a group, with the given fields for its third member.</summary>
    private static string GroupView(string third) => $$$"""
        {"groups":[{"name":"accounts"}],"group":"accounts","leader":"n1","health":"degraded","may_fail":1,"members":[
        {"name":"n1","kind":"voter","answers":true,"said":{"role":"Leader","healthy":true}},
        {"name":"n2","kind":"voter","answers":true,"said":{"role":"Follower","healthy":true}},
        {"name":"n3","kind":"voter","address":"127.0.0.1:1",{{{third}}} }]}
        """;

    /// <summary>Starts a stand-in for a node, which issues a token and gives one answer to everything else.</summary>
    private static async Task<WebApplication> Serve(Func<HttpContext, IResult> answer)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.MapGet("/accounts/token", static () => new { Header = "Smr-Change", Token = "yes" });
        app.Map("/{**rest}", http => answer(http).ExecuteAsync(http));
        await app.StartAsync();
        return app;
    }
}
