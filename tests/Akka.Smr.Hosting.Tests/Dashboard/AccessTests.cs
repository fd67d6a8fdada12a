using System.Net;
using System.Security.Claims;
using System.Text.Json;
using Akka.Smr.Hosting.Dashboard.Access;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>Tests the dashboard's authorization and its protection against forged requests.</summary>
public sealed class AccessTests(GroupOfOne group) : IClassFixture<GroupOfOne>
{
    [Fact]
    public async Task Requests_are_forbidden_until_the_application_configures_authorization()
    {
        await using var site = await Site.Start(group.System, static app =>
        {
            app.MapSmr();
            app.MapSmrGroup("/v1", "store").DisableAntiforgery();
        });

        foreach (var path in new[] { "smr", "smr/groups", "smr/store/status", "smr/store/token", "v1/status" })
        {
            var answer = await site.Http.GetAsync(path);
            Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
            Assert.Contains(").RequireAuthorization(POLICY)", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        Assert.Equal(HttpStatusCode.Forbidden, (await site.Post("smr/store/admin/snapshot", "")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await site.Post("v1/admin/snapshot", "")).StatusCode);
    }

    [Fact]
    public async Task AllowAnonymous_on_an_outer_group_does_not_open_the_routes()
    {
        await using var site = await Site.Start(
            group.System,
            static app =>
            {
                var outer = app.MapGroup("/public").AllowAnonymous();
                outer.MapGet("/hello", static () => "hello");
                outer.MapSmr("/undecided");
                outer.MapSmrGroup("/guarded", "store").RequireAuthorization();
                outer.MapSmrGroup("/open", "store").AllowAnonymous();
                app.MapGroup("/private").RequireAuthorization().MapSmrGroup("/store", "store");
            },
            static services => services.AddAuthorization().AddAuthentication("Cookies").AddCookie());
        site.Http.DefaultRequestHeaders.Add("X-Requested-With", "XMLHttpRequest");

        Assert.Equal(HttpStatusCode.Forbidden, (await site.Http.GetAsync("public/undecided/store/status")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await site.Http.GetAsync("public/guarded/status")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await site.Http.GetAsync("private/store/status")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await site.Http.GetAsync("public/open/status")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await site.Http.GetAsync("public/hello")).StatusCode);
    }

    [Fact]
    public async Task AllowAnonymousReadOnly_shows_the_status_but_adds_no_member()
    {
        await using var site = await Site.Start(group.System, static app => app.MapSmrGroup("/v1", "store").AllowAnonymousReadOnly());

        Assert.Equal(HttpStatusCode.OK, (await site.Http.GetAsync("v1/status")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await site.Http.GetAsync("v1/backup")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await site.Change("v1", "members", """{"add":{"name":"n2"}}""")).StatusCode);
    }

    [Fact]
    public async Task Authorization_policy_of_the_application_is_enforced()
    {
        await using var site = await Site.Start(
            group.System,
            static app =>
            {
                app.MapGet("/enter", static (string role) =>
                    Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.Role, role)], "Cookies")), null, "Cookies"));
                app.MapSmr("/ops").RequireAuthorization("operators");
            },
            static services =>
            {
                services.AddAuthentication("Cookies").AddCookie();
                services.AddAuthorizationBuilder().AddPolicy("operators", static policy => policy.RequireRole("operator"));
            });
        // This header yields a status code instead of a redirect to the sign-in page.
        site.Http.DefaultRequestHeaders.Add("X-Requested-With", "XMLHttpRequest");

        Assert.Equal(HttpStatusCode.Unauthorized, (await site.Http.GetAsync("ops")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await site.Post("ops/store/admin/snapshot", "", "Smr-Change", "yes")).StatusCode);
        await site.Http.GetAsync("enter?role=guest");
        Assert.Equal(HttpStatusCode.Forbidden, (await site.Http.GetAsync("ops")).StatusCode);
        await site.Http.GetAsync("enter?role=operator");
        Assert.Equal(HttpStatusCode.OK, (await site.Http.GetAsync("ops")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await site.Change("ops/store", "snapshot", "")).StatusCode);
    }

    [Theory]
    [InlineData(ClaimTypes.Role, HttpStatusCode.OK)]
    [InlineData("scope", HttpStatusCode.Forbidden)]
    public async Task Default_policy_makes_operators_only_by_a_role(string claim, HttpStatusCode backup)
    {
        await using var site = await Site.Start(
            group.System,
            app =>
            {
                app.MapGet("/enter", () => Results.SignIn(new(new ClaimsIdentity([new(claim, "shop")], "Cookies")), null, "Cookies"));
                app.MapSmr().RequireAuthorization();
            },
            services =>
            {
                var policy = new AuthorizationPolicyBuilder();
                services.AddAuthentication("Cookies").AddCookie();
                services.AddAuthorizationBuilder()
                    .SetDefaultPolicy((claim == ClaimTypes.Role ? policy.RequireRole("shop") : policy.RequireClaim(claim)).Build());
            });
        await site.Http.GetAsync("enter");

        Assert.Equal(HttpStatusCode.OK, (await site.Http.GetAsync("smr/store/status")).StatusCode);
        Assert.Equal(backup, (await site.Http.GetAsync("smr/store/backup")).StatusCode);
    }

    [Fact]
    public void Field_that_is_not_declared_is_closed_to_a_read_only_caller()
    {
        var view = new NewView(7, "ann", "ann", null, ["ann", "bob"], "ann"u8.ToArray(), "ann", new() { ["ann"] = 1 }, [new("ann")]);

        var shown = Assert.IsType<JsonHttpResult<object>>(OpenFields.None.Open<NewView>("name").Filter(Results.Json(view)));

        Assert.Equal(
            """{"count":7,"name":"ann","text":"?","absent":null,"texts":["?"],"nested":[{"value":"?"}]}""",
            JsonSerializer.Serialize(shown.Value, shown.JsonSerializerOptions).Replace(OpenFields.Hidden, "?", StringComparison.Ordinal));
        Assert.Throws<InvalidOperationException>(() => OpenFields.None.Filter(Results.Text("ann")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Admin_request_requires_the_antiforgery_token(bool hasAntiforgery)
    {
        await using var site = await Site.Start(group.System, add: services =>
        {
            if (hasAntiforgery)
                services.AddAntiforgery(options => options.HeaderName = "X-Token");
        });

        var refused = await site.Post("smr/store/admin/snapshot", "{}");
        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        Assert.Contains("GET token", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        if (hasAntiforgery)
            Assert.Equal(HttpStatusCode.BadRequest, (await site.Post("smr/store/admin/snapshot", "{}", "X-Token", "made-up")).StatusCode);

        Assert.Equal(hasAntiforgery ? "X-Token" : "Smr-Change", (string?)(await site.Get("smr/store/token"))["header"]);
        Assert.Equal(HttpStatusCode.OK, (await site.Change("smr/store", "snapshot", "")).StatusCode);
    }

    [Fact]
    public async Task MapSmr_throws_for_an_invalid_service_configuration()
    {
        var system = Assert.Throws<InvalidOperationException>(() => WebApplication.CreateSlimBuilder().Build().MapSmr());
        Assert.Contains("AddAkka", system.Message, StringComparison.Ordinal);

        var header = await Assert.ThrowsAsync<InvalidOperationException>(
            () => Site.Start(group.System, add: static services => services.AddAntiforgery(static options => options.HeaderName = null)));
        Assert.Contains("AntiforgeryOptions.HeaderName", header.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Content_security_policy_allows_only_scripts_with_a_per_response_nonce()
    {
        await using var site = await Site.Start(group.System);
        var first = await site.Http.GetAsync("smr");
        var policy = first.Headers.GetValues("Content-Security-Policy").Single();
        var nonce = policy.Split("script-src 'nonce-")[1].Split('\'')[0];

        Assert.StartsWith("default-src 'none';", policy, StringComparison.Ordinal);
        Assert.Contains($"<script type=\"module\" nonce=\"{nonce}\">", await first.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain(
            nonce, (await site.Http.GetAsync("smr")).Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
    }

    private sealed record NewView(
        int Count, string Name, string Text, string? Absent, IReadOnlyList<string> Texts, byte[] Bytes, object Any,
        Dictionary<string, int> Map, Text[] Nested);
}
