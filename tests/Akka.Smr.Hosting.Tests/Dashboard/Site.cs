using System.Text.Json.Nodes;
using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>A web application that hosts the dashboard on a free loopback port.</summary>
internal sealed class Site(WebApplication app) : IAsyncDisposable
{
    public HttpClient Http { get; } = new() { BaseAddress = new Uri(app.Urls.First()), Timeout = TimeSpan.FromMinutes(1) };

    public string Url => Http.BaseAddress!.ToString();

    /// <summary>Starts the application. By default it maps the dashboard with full access for every client.</summary>
    public static async Task<Site> Start(ActorSystem system, Action<WebApplication>? map = null, Action<IServiceCollection>? add = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton(system);
        add?.Invoke(builder.Services);
        var app = builder.Build();
        (map ?? (static app => app.MapSmr().AllowAnonymousFullAccess()))(app);
        await app.StartAsync();
        return new Site(app);
    }

    public async Task<JsonObject> Get(string path) => (await Http.GetFromJsonAsync<JsonObject>(path))!;

    /// <summary>Fetches a token and posts an admin request, as a script that uses curl would.</summary>
    public async Task<HttpResponseMessage> Change(string group, string path, string body)
    {
        var token = await Get($"{group}/token");
        return await Post($"{group}/admin/{path}", body, (string)token["header"]!, (string)token["token"]!);
    }

    public async Task<HttpResponseMessage> Post(string path, string body, string? header = null, string? value = null)
    {
        using var request =
            new HttpRequestMessage(HttpMethod.Post, path) { Content = new StringContent(body, null, "application/x-www-form-urlencoded") };
        if (header is not null)
            request.Headers.Add(header, value);
        return await Http.SendAsync(request);
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await app.DisposeAsync();
    }
}
