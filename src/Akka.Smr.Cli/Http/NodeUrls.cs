using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Akka.Smr.Cli.Http;

/// <summary>
/// Chooses the node for a command: the first of a list that reaches a leader, or else the first that answers. The command then stays with
/// it, so that a change is never sent twice, nor to another node than the one whose plan the operator has confirmed.
/// </summary>
internal sealed class NodeUrls
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    private readonly Action<string> _warn;

    /// <param name="text">URLs that are separated by commas.</param>
    /// <param name="warn">Reports a node that was skipped.</param>
    public NodeUrls(string text, Action<string> warn)
    {
        // A comma may also be part of a path.
        All = [.. Regex.Split(text, @",\s*(?=[^/,]*:)").Select(Parse)];
        (_warn, Chosen) = (warn, All is [var only] ? only : null);
    }

    public IReadOnlyList<Uri> All { get; }

    /// <summary>The node of this command; null until one has answered.</summary>
    public Uri? Chosen { get; private set; }

    public async Task<Uri> Choose(HttpClient http, CancellationToken cancellation)
    {
        if (Chosen is not null)
            return Chosen;
        List<string> failures = [];
        Uri? fallback = null;
        foreach (var url in All)
        {
            if (await WhyUnavailable(http, url, cancellation) is { } reason)
            {
                failures.Add($"{url}: {reason}");
                continue;
            }

            if (!await IsIsolated(http, url, cancellation))
                return Use(url);
            failures.Add($"{url}: none of its groups is healthy and has a leader.");
            fallback ??= url;
        }

        // The status and a recovery need no leader.
        return Use(
            fallback ?? throw new CommandException(ExitCode.Unavailable, $"No node answers. {string.Join(' ', failures)} Check the URLs."));

        Uri Use(Uri chosen)
        {
            foreach (var failure in failures.Take(All.TakeWhile(url => url != chosen).Count()))
                _warn($"Skipped {failure}");
            return Chosen ??= chosen;
        }
    }

    /// <summary>Returns true only if the node reports that it can serve none of its groups, as it does in a minority partition.</summary>
    private static async Task<bool> IsIsolated(HttpClient http, Uri url, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ProbeTimeout);
        try
        {
            return JsonNode.Parse(await http.GetStringAsync(new Uri(url, "groups"), limit.Token)) is JsonObject view
                && view["groups"] is JsonArray groups && !groups.Any(static group => group.Is("healthy"));
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException or JsonException)
        {
            cancellation.ThrowIfCancellationRequested();
            return false;
        }
    }

    private static Uri Parse(string text) =>
        Uri.TryCreate(text.Trim().TrimEnd('/') + "/", UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            ? url
            : throw new CommandException(ExitCode.Usage, $"[{text}] is not an HTTP URL. Use the form http://10.0.0.1:8080/smr.");

    private static async Task<string?> WhyUnavailable(HttpClient http, Uri url, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ProbeTimeout);
        try
        {
            // A node answers this route without asking another.
            using var response = await http.GetAsync(new Uri(url, "regions"), limit.Token);
            return (int)response.StatusCode >= 500 ? $"it answers with status {(int)response.StatusCode}." : null;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return NodeApi.ReasonOf(failure);
        }
    }
}
