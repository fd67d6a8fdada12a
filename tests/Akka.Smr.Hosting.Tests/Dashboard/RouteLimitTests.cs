using System.Net;
using Akka.Smr.Hosting.Dashboard;
using Microsoft.AspNetCore.Builder;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>Tests which limit each kind of route has. A test of the server exceeds the limits under a cap on its heap.</summary>
public sealed class RouteLimitTests(GroupOfOne group) : IClassFixture<GroupOfOne>
{
    [Theory]
    [InlineData("32 backups", "backup store/backup regions/orders/backup")]
    [InlineData("32 rebuilds", "regions/orders/admin/rebuild")]
    [InlineData("256 streams", "store/events regions/orders/events")]
    [InlineData("64 uploads", "store/admin/recover store/admin/import-etcd regions/orders/admin/recover")]
    public async Task Request_beyond_the_running_ones_is_refused_until_one_ends(string limitInWords, string paths)
    {
        RouteLimit[] all = [RouteLimit.Backups, RouteLimit.Rebuilds, RouteLimit.Streams, RouteLimit.Uploads];
        var limit = all.Single(one => limitInWords.EndsWith(one.Name, StringComparison.Ordinal));
        WebApplication? application = null;
        await using var site = await Site.Start(
            group.System, app => (application = app).MapSmr().AllowAnonymousFullAccess().DisableAntiforgery());
        var limiter = NodeMonitor.In(application!.Services).LimiterOf(limit);
        using var others = limiter.AttemptAcquire(limit.MaxRunning - 1);

        foreach (var path in paths.Split(' '))
        {
            using (await Polling.Until("a free place", () => Task.FromResult(limiter.AttemptAcquire()), static lease => lease.IsAcquired))
            {
                var refused = await Send(path);
                Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
                Assert.Contains($"limit of {limitInWords}", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
                Assert.Equal(HttpStatusCode.OK, (await site.Http.GetAsync("smr/store/survivors")).StatusCode);
            }

            Assert.NotEqual(HttpStatusCode.ServiceUnavailable, (await Send(path)).StatusCode);
        }

        Task<HttpResponseMessage> Send(string path) =>
            path.Contains("admin/", StringComparison.Ordinal) ? site.Post($"smr/{path}", "{}") : site.Http.GetAsync($"smr/{path}");
    }

    [Theory]
    [InlineData("members", 1 << 20, "must have add")]
    [InlineData("members", (1 << 20) + 1, "the limit of this route is 1 MiB")]
    [InlineData("recover", 2 << 20, "plan is missing")]
    public async Task Body_is_read_up_to_the_limit_of_its_route_with_or_without_a_declared_length(string route, int bytes, string words)
    {
        await using var site = await Site.Start(group.System, static app => app.MapSmr().AllowAnonymousFullAccess().DisableAntiforgery());
        var padding = new string('x', bytes - """{"padding":""}""".Length);

        HttpResponseMessage[] responses =
        [
            await site.Post($"smr/store/admin/{route}", $$"""{"padding":"{{padding}}"}"""),
            await site.Http.PostAsJsonAsync($"smr/store/admin/{route}", new { padding }),
        ];

        foreach (var response in responses)
            Assert.Contains(words, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }
}
