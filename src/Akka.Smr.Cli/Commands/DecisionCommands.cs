using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands <c>region decisions</c> and <c>region replicate-decisions</c>.</summary>
internal static class DecisionCommands
{
    public static Command Show(Verbs verbs)
    {
        var region = Parameters.Region();
        const string Description = "Show whether a deployment may change command handlers. Exits with 6 if it may not.";
        return verbs.Create("decisions", Description, [region], async call =>
        {
            var view = await call.Api.Get(Target.Region(call.Get(region)).Route("decisions"));
            call.Result = view.Is("handlers_may_change") ? ExitCode.Success : ExitCode.Unhealthy;
            Print(call, view);
        });
    }

    public static Command Switch(Verbs verbs)
    {
        var (region, wait) = (Parameters.Region(), Parameters.Flag("--wait", "Wait until command handlers may change."));
        const string Description = "Switch a region that version 1.0.0 has created to decisions. Needs confirmation.";
        return verbs.Create("replicate-decisions", Description, [region, wait], async call =>
        {
            var target = Target.Region(call.Get(region));
            await call.Confirm(
                $"This switches the {target} to decisions. It cannot be undone, and version 1.0.0 cannot run it afterwards.");
            await call.Api.Post(target, "admin/replicate-decisions");
            Print(call, !call.Get(wait) ? await Read() : await call.Await(
                "The switch",
                Read,
                static view => view.Is("handlers_may_change") ? 0 : Math.Max(1, view.Items("warnings").Count),
                $"It continues in the background. To see what it waits for, run: smr region decisions {target.Name}"));

            Task<JsonNode> Read() => call.Api.Get(target.Route("decisions"));
        });
    }

    private static void Print(Invocation call, JsonNode view) => call.Printer.Result(view, () =>
    {
        call.Printer.Line(view.Is("handlers_may_change") ? "Command handlers may change." : "Command handlers must not change yet.");
        view.Texts("warnings").ConvertAll(Remedies.InCommands).ForEach(call.Printer.Line);
    });
}
