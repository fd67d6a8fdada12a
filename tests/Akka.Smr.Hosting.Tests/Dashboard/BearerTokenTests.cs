using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>Tests bearer tokens, and the routes that anonymous access does not open.</summary>
[Trait("Category", "Slow")]
public sealed class BearerTokenTests(GroupOfOne group) : IClassFixture<GroupOfOne>
{
    private const string Token = "0123456789abcdef";
    private const string NextToken = "fedcba9876543210";

    [Fact]
    public async Task Only_a_configured_token_opens_the_routes()
    {
        await using var site = await Site.Start(group.System, static app => app.MapSmr().RequireBearerToken(Token + "\n", null, NextToken));

        var anonymous = await site.Http.GetAsync("smr/store/status");
        Assert.Equal((HttpStatusCode.Unauthorized, "Basic"), (anonymous.StatusCode, anonymous.Headers.WwwAuthenticate.Single().Scheme));
        foreach (var wrong in new AuthenticationHeaderValue[] { new("Bearer", Token + "0"), new("Bearer"), new("Basic", Token), Basic("") })
            Assert.Equal(HttpStatusCode.Unauthorized, await Get(wrong));
        foreach (var right in new AuthenticationHeaderValue[] { new("Bearer", Token), new("bearer", NextToken), Basic(Token) })
            Assert.Equal(HttpStatusCode.OK, await Get(right));

        async Task<HttpStatusCode> Get(AuthenticationHeaderValue header)
        {
            site.Http.DefaultRequestHeaders.Authorization = header;
            return (await site.Http.GetAsync("smr/store/events")).StatusCode;
        }
    }

    [Fact]
    public async Task Change_needs_the_antiforgery_token_with_a_password_but_not_with_a_bearer_token()
    {
        await using var site = await Site.Start(group.System, static app => app.MapSmr().RequireBearerToken(Token));

        site.Http.DefaultRequestHeaders.Authorization = Basic(Token);
        Assert.Equal(HttpStatusCode.BadRequest, (await site.Post("smr/store/admin/snapshot", "")).StatusCode);
        site.Http.DefaultRequestHeaders.Authorization = new("Bearer", Token);
        Assert.Equal(HttpStatusCode.OK, (await site.Post("smr/store/admin/snapshot", "")).StatusCode);
    }

    [Fact]
    public async Task Empty_token_keeps_the_routes_closed_despite_anonymous_access()
    {
        await using var site = await Site.Start(group.System, static app => app.MapSmr().AllowAnonymous().RequireBearerToken(""));

        Assert.Equal(HttpStatusCode.Forbidden, (await site.Http.GetAsync("smr/groups")).StatusCode);
    }

    [Fact]
    public async Task AllowAnonymous_does_not_open_routes_that_return_or_discard_data()
    {
        await using var site = await Site.Start(group.System, static app =>
        {
            app.MapSmr().AllowAnonymous();
            app.MapSmr("/full").AllowAnonymousFullAccess();
        });

        Assert.Equal("""{"regions":[]}""", (await site.Get("smr/regions")).ToJsonString());
        Assert.Equal(HttpStatusCode.Forbidden, (await site.Change("smr/store", "resume", "")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await site.Change("smr/store", "recover", "{}")).StatusCode);
        foreach (var route in new[] { "backup", "events", "survivors" })
        {
            var refused = await site.Http.GetAsync($"smr/store/{route}");
            Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
            Assert.Contains("RequireBearerToken", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
            Assert.Equal(HttpStatusCode.OK, (await site.Http.GetAsync($"full/store/{route}")).StatusCode);
        }
    }

    [Theory]
    [InlineData("{}", HttpStatusCode.BadRequest, "plan is missing")]
    [InlineData("""{"plan":PLAN}""", HttpStatusCode.BadRequest, "missing_members_are_stopped")]
    [InlineData("""{"plan":{"group":"other"},"missing_members_are_stopped":true}""", HttpStatusCode.BadRequest, "is for the group")]
    [InlineData("""{"plan":PLAN,"missing_members_are_stopped":true}""", HttpStatusCode.Conflict, "needs no recovery")]
    public async Task Recovery_needs_a_plan_a_confirmation_and_a_lost_majority(string body, HttpStatusCode status, string words)
    {
        await using var site = await Site.Start(group.System, static app => app.MapSmr().AllowAnonymousFullAccess());
        var plan = (await site.Get("smr/store/survivors")).ToJsonString();

        var response = await site.Change("smr/store", "recover", body.Replace("PLAN", plan, StringComparison.Ordinal));

        Assert.Contains(words, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(status, response.StatusCode);
    }

    [Fact]
    public async Task Weak_token_and_token_on_another_endpoint_are_errors()
    {
        var weak = await Assert.ThrowsAsync<ArgumentException>(
            () => Site.Start(group.System, static app => app.MapSmr().RequireBearerToken("secret")));
        Assert.Contains("at least 16", weak.Message, StringComparison.Ordinal);

        await using var site = await Site.Start(
            group.System, static app => app.MapGet("/own", static () => "open").RequireBearerToken(Token));
        Assert.Equal(HttpStatusCode.InternalServerError, (await site.Http.GetAsync("own")).StatusCode);
    }

    private static AuthenticationHeaderValue Basic(string password) =>
        new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"anyone:{password}")));
}
