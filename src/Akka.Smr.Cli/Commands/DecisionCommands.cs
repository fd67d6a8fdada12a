using System.CommandLine;
using Akka.Smr.Cli.Http;
using Akka.Smr.Hosting.Dashboard;

namespace Akka.Smr.Cli.Commands;

/// <summary>The command <c>region decisions</c>.</summary>
internal static class DecisionCommands
{
    public static Command Show(Verbs verbs)
    {
        var region = Parameters.Region();
        const string Description = "Show whether a deployment may change command handlers. Exits with 6 if it may not.";
        return verbs.Create("decisions", Description, [region], async call =>
        {
            var view = await call.Api.Get(Target.Region(call.Get(region)).Route("decisions"));
            var mayChange = view.Is("handlers_may_change");
            call.Result = mayChange ? ExitCode.Success : ExitCode.Unhealthy;
            call.Printer.Result(view, () =>
            {
                call.Printer.Line(mayChange ? "Command handlers may change." : "Command handlers must not change yet.");
                view.Texts("warnings").ConvertAll(static text => Remedies.InCommands(text)).ForEach(call.Printer.Line);
            });
        });
    }
}
