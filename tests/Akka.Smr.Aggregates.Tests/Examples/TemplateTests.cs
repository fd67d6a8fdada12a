using System.Net;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Examples;

/// <summary>Runs one node of the application that <c>dotnet new smr --aggregates</c> creates.</summary>
[Trait("Category", "Slow")]
public sealed class TemplateTests
{
    [Fact]
    public async Task Failures_have_different_statuses_and_no_exception_text_and_events_reach_both_readers()
    {
        using var folder = new TemporaryFolder();
        File.Copy(Repository.PathOf("src/Akka.Smr.Templates/content/smr/SmrApp/app.conf"), Path.Combine(folder.Path, "app.conf"));
        var (ports, output) = (FreePorts.Take(2), new DirectoryInfo(AppContext.BaseDirectory));
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports[1]}") };
        await using var node = new ProcessLauncher(
            "dotnet",
            Repository.PathOf($"tests/Applications/TemplateAggregates/bin/{output.Parent!.Name}/{output.Name}/TemplateAggregates.dll"),
            $"--urls={http.BaseAddress}", $"--Members=n1=akka.tcp://bank@127.0.0.1:{ports[0]}",
            "--Node:Host=127.0.0.1", $"--Node:Port={ports[0]}", "--Node:DataFolder=data/n1", "--environment=Development")
        {
            Folder = folder.Path,
            IsShortRun = true,
        }.Start();
        await Polling.Until(
            "the node listens", () => node.StandardOutput.Contains("Now listening", StringComparison.Ordinal) || node.HasExited);
        var first = await Polling.Until(
            "a deposit", () => Post("deposit/10", key: "first"), static response => response.Status == HttpStatusCode.OK);

        var (refused, overflowed) = (await Post("withdraw/11"), await Post($"deposit/{decimal.MaxValue}"));

        Assert.Equal((HttpStatusCode.Conflict, HttpStatusCode.InternalServerError), (refused.Status, overflowed.Status));
        Assert.Contains("\"available\":10", refused.Body, StringComparison.Ordinal);
        Assert.DoesNotContain("Decimal", overflowed.Body, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await Post("withdraw/1", first.Tag)).Status);
        Assert.Equal(HttpStatusCode.PreconditionFailed, (await Post("withdraw/1", first.Tag)).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await Post("withdraw/1", "\"other\"")).Status);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, (await Post("withdraw/1", key: "first")).Status);
        Assert.Equal(first, await Post("deposit/10", key: "first"));
        Assert.Equal("{\"value\":9}", await http.GetStringAsync("/accounts/ann"));

        using var statement = await Polling.Until(
            "the statement", () => http.GetAsync("/accounts/ann/statement"), static response => response.IsSuccessStatusCode);
        Assert.Equal("[10,-1]", await statement.Content.ReadAsStringAsync());
        Assert.True(File.Exists(Path.Combine(folder.Path, "data", "statements.db")));
        await Polling.Until(
            "both run", () => http.GetStringAsync("/smr/projections"), static list => list.Split("\"running\"").Length == 3);
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), ((await Post("deposit/1000")).Status, (await Post("withdraw/1000")).Status));
        await Polling.Until("the subscriber logs", () => node.StandardOutput.Contains("is a large withdrawal", StringComparison.Ordinal));

        async Task<(HttpStatusCode Status, string? Tag, string Body)> Post(string action, string? tag = null, string? key = null)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"/accounts/ann/{action}");
            if (tag is not null)
                request.Headers.Add("If-Match", tag);
            if (key is not null)
                request.Headers.Add("Idempotency-Key", key);
            using var response = await http.SendAsync(request);
            return (response.StatusCode, response.Headers.ETag?.Tag, await response.Content.ReadAsStringAsync());
        }
    }
}
