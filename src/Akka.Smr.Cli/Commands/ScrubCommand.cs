using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>The command <c>scrub</c>. It scrubs one replica after another, so that their repairs do not coincide.</summary>
internal static class ScrubCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    public static Command Define(Verbs verbs)
    {
        var name = new Argument<string?>("name") { Description = "A group or region; all if omitted.", Arity = ArgumentArity.ZeroOrOne };
        var on = Parameters.Text("--on", "member", "The member to scrub. By default, all of them.");
        const string Description = "Read the stored data of running replicas, and repair it. Exits with 6 unless all of it is then intact.";
        return verbs.Create("scrub", Description, [name, on], async call =>
        {
            var replicas = await List(call, call.Get(name), call.Get(on));
            var results = await call.Printer.WithProgress("Scrubbing", async report =>
            {
                List<Result> done = [];
                foreach (var replica in replicas)
                {
                    // The shards of a region share their node's folder.
                    var skipsFolder = replicas.Zip(done).Any(
                        one => (one.First.Owner, one.First.Member) == (replica.Owner, replica.Member) && one.Second.Problem is null);
                    done.Add(await Scrub(call, replica, skipsFolder, part => report((100 * done.Count) + part, 100 * replicas.Count)));
                }

                return done;
            });
            call.Result = results.TrueForAll(static result => result.Problem is null) ? ExitCode.Success : ExitCode.Unhealthy;
            call.Printer.Result(new { Replicas = results }, () => Print(call.Printer, results));
        });
    }

    /// <summary>Prints how often each node has found and repaired corruption, given the <c>storage</c> of its replicas.</summary>
    public static void PrintCounts(Printer printer, IEnumerable<(string? Node, JsonNode? Storage)> replicas)
    {
        foreach (var node in replicas.GroupBy(static replica => replica.Node, static replica => replica.Storage))
        {
            if (node.Sum(static storage => storage.Number("corruptions")) is > 0 and var found)
                printer.Line($"{node.Key}: corruptions since its start: {found}. Repaired: {node.Sum(one => one.Number("repairs"))}.");
        }
    }

    private static async Task<List<Replica>> List(Invocation call, string? name, string? on)
    {
        List<Replica> replicas = [];
        foreach (var target in name is null ? await Target.All(call.Api) : [await Target.Find(call.Api, name)])
        {
            var view = await call.Api.Get(target.Route(target.IsRegion ? "shards" : "members"));
            foreach (var group in target.IsRegion ? view.Items("shards") : [view])
            {
                if (!target.IsRegion && group.Items("members").Count == 0)
                    throw new CommandException(ExitCode.Unavailable, $"The members of {target.Name} are not known yet. See: smr status");
                replicas.AddRange(group.Items("members").Select(member => new Replica(target, group.Text("group")!, member.Text("name")!)));
            }
        }

        var names = string.Join(", ", replicas.Select(static replica => replica.Member).Distinct());
        return replicas.FindAll(replica => on is null || replica.Member == on) is [_, ..] chosen ? chosen
            : replicas.Count == 0 ? throw new CommandException(ExitCode.Unavailable, "The node has not started any group yet.")
            : throw new CommandException(ExitCode.Refused, $"No member is called {on}: choose one of {names}.");
    }

    private static async Task<Result> Scrub(Invocation call, Replica replica, bool skipsFolder, Action<long> report)
    {
        var path = $"admin/scrub?on={Uri.EscapeDataString(replica.Member)}&skip_folder={skipsFolder}";
        try
        {
            for (long? number = 0; ; await Task.Delay(PollInterval, call.Cancellation))
            {
                var storage = await call.Api.Post(Target.Group(replica.Group), $"{path}&number={number}");
                var scrub = storage["scrub"];
                number = scrub.Number("number");
                report(scrub.Number("percent") ?? 0);
                if (scrub.Is("is_running"))
                    continue;
                var problem = storage.Text("corruption") ?? storage.Text("repair") ?? scrub.Text("failure");
                return new Result(replica.Group, replica.Member, scrub.Number("bytes") ?? 0, scrub.Texts("findings"), problem);
            }
        }
        catch (CommandException failure) when (failure.Code is ExitCode.Unavailable or ExitCode.Refused)
        {
            // A replica that is down or has moved must not keep the others from being checked.
            return new Result(replica.Group, replica.Member, 0, [], failure.Message);
        }
    }

    private static void Print(Printer printer, List<Result> results)
    {
        printer.Table(
            ["Group", "Member", "Read", "Result"],
            results.Select(static object?[] (result) =>
            [
                result.Group, result.Member, Printer.Size(result.Bytes),
                result.Problem is not null ? Cell.Bad(result.Findings.Count > 0 ? "corrupt" : "incomplete")
                : result.Findings.Count > 0 ? Cell.Doubtful("repaired")
                : Cell.Good("intact"),
            ]));
        foreach (var result in results)
        {
            foreach (var text in result.Problem is { } problem ? [problem] : result.Findings)
                printer.Line($"{result.Group} on {result.Member}: {text}");
        }
    }

    private sealed record Replica(Target Owner, string Group, string Member);

    private sealed record Result(string Group, string Member, long Bytes, List<string> Findings, string? Problem);
}
