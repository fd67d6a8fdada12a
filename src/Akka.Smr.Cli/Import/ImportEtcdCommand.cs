using System.CommandLine;
using Akka.Smr.Cli.Commands;
using Akka.Smr.Cli.Http;
using Akka.Smr.Coordination.Etcd.Protos;

namespace Akka.Smr.Cli.Import;

/// <summary>The command <c>import-etcd</c>.</summary>
internal static class ImportEtcdCommand
{
    private const string PasswordVariable = "SMR_ETCD_PASSWORD";
    private const int DefaultQuietSeconds = 3;

    public static Command Define(Verbs verbs)
    {
        var from = Parameters.Text("--from", "urls", "The client URLs of etcd, with commas.");
        var finish = Parameters.Flag("--finish", "Catch up, compare both sides, copy the leases and open the store. Stop writers first.");
        var abort = Parameters.Flag("--abort", "Discard an unfinished import.");
        var quiet = Parameters.Count("--quiet-time", "seconds", $"How long --finish checks for writers. By default, {DefaultQuietSeconds}.")
            .Within(0, 3600);
        var user = Parameters.Text("--etcd-user", "name", $"A user with the role root. Its password is in {PasswordVariable}.");
        var authorities = Parameters.Text("--etcd-ca-file", "file", "The authorities of etcd's certificate, as PEM.");
        var certificate = Parameters.Text("--etcd-cert-file", "file", "The certificate to present to etcd, as PEM.");
        var key = Parameters.Text("--etcd-key-file", "file", "That certificate's key, as PEM.");
        var group = Parameters.Text("--group", "name", "The store's group. By default, coordination.");
        const string Description = "Copy a running etcd into the empty coordination store, and follow its changes.";
        return verbs.Create("import-etcd", Description, [from, finish, abort, quiet, user, authorities, certificate, key, group], Run);

        async Task Run(Invocation call)
        {
            if (call.Get(abort) ? call.Get(finish) : call.Get(from) is null)
                throw new CommandException(ExitCode.Usage, "Pass either --from, with or without --finish, or --abort.");
            var target = new ImportTarget(call, Target.Group(call.Get(group) ?? "coordination"));
            if (call.Get(abort))
            {
                await call.Confirm("This discards the keys that were copied so far. It does not change etcd.");
                await target.Abort();
                call.Printer.Done("The import is discarded, and the store has no keys. Copied users and roles remain.");
                return;
            }

            var tls = ClientTls.Read(call.Get(authorities), call.Get(certificate), call.Get(key), "--etcd-");
            var scheme = (call.Get(authorities) ?? call.Get(certificate)) is null ? "http" : "https";
            using var source = new EtcdSource(
                [.. call.Get(from)!.Split(',').Select(url => Parse(url.Trim(), scheme))], tls, LoginOf(call, call.Get(user)), call);
            await new EtcdImport(source, target, call)
                .Run(call.Get(finish) ? TimeSpan.FromSeconds(call.Get(quiet) ?? DefaultQuietSeconds) : null);
        }
    }

    private static AuthenticateRequest? LoginOf(Invocation call, string? user) => user is null ? null : new AuthenticateRequest
    {
        Name = user,
        Password = call.Variable(PasswordVariable) ?? throw new CommandException(ExitCode.Usage, $"--etcd-user needs {PasswordVariable}."),
    };

    private static Uri Parse(string text, string scheme) =>
        Uri.TryCreate(text.Contains("://", StringComparison.Ordinal) ? text : $"{scheme}://{text}", UriKind.Absolute, out var url)
        && url is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/" }
            ? url
            : throw new CommandException(ExitCode.Usage, "--from must list URLs without a user or a path, such as https://10.0.0.1:2379.");
}
