using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Hotel.Tests;

/// <summary>The whole application on a free loopback port, with a substitute for its mailer.</summary>
internal sealed class RunningHotel(WebApplication app) : IAsyncDisposable
{
    public HttpClient Http { get; } = new() { BaseAddress = new Uri(app.Urls.Single()), Timeout = Polling.DefaultTimeout };

    public static async Task<RunningHotel> Start(string setting, IMailer mailer)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            Args = [setting, "--Urls=http://127.0.0.1:0", "--Logging:LogLevel:Default=None"],
            ContentRootPath = Repository.PathOf("examples/Hotel"),
        });
        builder.Services.AddSingleton(mailer);
        var app = HotelApplication.Build(builder);
        await app.StartAsync();
        var hotel = new RunningHotel(app);
        await Polling.Until("the hotel is ready", () => hotel.Http.GetAsync("/healthz/ready"), response => response.IsSuccessStatusCode);
        return hotel;
    }

    /// <summary>Sends a request, and retries it with the same idempotency key while the application is unavailable.</summary>
    public async Task<(int Status, string Body)> Send(
        string method, string path, object? body = null, string? key = null, string? ifMatch = null)
    {
        key ??= Guid.NewGuid().ToString();
        using var response = await Polling.Until($"{path} is available", Attempt, seen => (int)seen.StatusCode is not (503 or 504));
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());

        async Task<HttpResponseMessage> Attempt()
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), path);
            request.Content = body is null ? null : JsonContent.Create(body);
            request.Headers.Add("Idempotency-Key", key);
            if (ifMatch is not null)
                request.Headers.Add("If-Match", $"\"{ifMatch}\"");
            return await Http.SendAsync(request);
        }
    }

    /// <summary>Sends a command that must succeed.</summary>
    public async Task Do(string method, string path, object? body = null, string? key = null, string? ifMatch = null) =>
        Assert.Equal((204, ""), await Send(method, path, body, key, ifMatch));

    /// <summary>Sends a request that must fail with the status and the text.</summary>
    public async Task Fails(
        int status, string text, string method, string path, object? body = null, string? key = null, string? ifMatch = null)
    {
        var response = await Send(method, path, body, key, ifMatch);
        Assert.Contains(text, response.Body, StringComparison.Ordinal);
        Assert.Equal(status, response.Status);
    }

    public async Task<T> Get<T>(string path)
    {
        var (status, body) = await Send("GET", path);
        Assert.True(status == 200, body);
        return JsonSerializer.Deserialize<T>(body, JsonSerializerOptions.Web)!;
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await app.StopAsync();
        await app.DisposeAsync();
    }
}
