using System.CommandLine;
using Akka.Smr.Cli.Http;

namespace Akka.Smr.Cli.Commands;

/// <summary>The command <c>region retire</c>.</summary>
internal static class RetireCommand
{
    public static Command Define(Verbs verbs)
    {
        var region = Parameters.Region();
        var accept = Parameters.Flag("--accept-open-transactions", "End the open transactions without the region. They may stay partial.");
        const string Description = "Let the other regions do without a region that has shared transactions or calls. Needs confirmation.";
        return verbs.Create("retire", Description, [region, accept], async call =>
        {
            var target = Target.Region(call.Get(region));
            await call.Confirm(
                $"The other regions will be backed up, resumed and recovered without the {target}."
                + (call.Get(accept) ? " Their open transactions with it may stay partly applied." : ""));
            var result = await call.Api.Post(target, "admin/retire", new { AcceptOpenTransactions = call.Get(accept) });
            call.Printer.Result(result, () => call.Printer.Line(result.Texts("changed") is [_, ..] changed
                ? $"Retired the {target} from {string.Join(", ", changed)}."
                : $"Nothing was changed: no region of this node shares transactions or calls with the {target}."));
        });
    }
}
