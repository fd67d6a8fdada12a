using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>A page with its own cookies. Console errors and warnings fail the test when the tab is disposed.</summary>
internal sealed class Tab : IAsyncDisposable
{
    private const int TimeoutMilliseconds = 120_000;

    // The page handles a response in the microtasks that follow, so a test that sees the count also sees the effect.
    private const string CountRequests = """
        {
          window.requests = { sent: 0, ended: 0 };
          const { fetch } = window, { json } = Response.prototype;
          window.fetch = (...request) => (requests.sent++, fetch(...request).catch(failure => { requests.ended++; throw failure; }));
          Response.prototype.json = function () { return json.call(this).finally(() => requests.ended++); };
        }
        """;

    // Playwright's driver closes the browser when the test host exits.
    private static readonly Lazy<Task<IBrowser>> Browser = new(Launch);

    private readonly Lock _answerLock = new();
    private readonly List<string> _errors = [];
    private string? _tolerated;

    private Tab(IPage page)
    {
        Page = page;
        page.Console += (_, message) =>
        {
            if (message.Type is "error" or "warning"
                && (_tolerated is null || !message.Text.StartsWith(_tolerated, StringComparison.Ordinal)))
                _errors.Add(message.Text);
        };
        page.PageError += (_, error) => _errors.Add(error);
    }

    public IPage Page { get; }

    public static async Task<Tab> Open(int width = 1280, ColorScheme scheme = ColorScheme.Light)
    {
        var browser = await Browser.Value;
        var page = await browser.NewPageAsync(new() { ViewportSize = new() { Width = width, Height = 900 }, ColorScheme = scheme });
        page.SetDefaultTimeout(TimeoutMilliseconds);
        await page.AddInitScriptAsync(CountRequests);
        return new Tab(page);
    }

    /// <summary>Ignores console messages that start with this text.</summary>
    public void Tolerate(string prefix) => _tolerated = prefix;

    /// <summary>Waits until the page shows the text.</summary>
    public async Task Shows(string text) => await Page.GetByText(text).First.WaitForAsync();

    /// <summary>Clicks the button with exactly this name.</summary>
    public Task Press(string name) => Button(name).ClickAsync();

    public ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    public Task<string> TextOf(string selector) => Page.Locator(selector).InnerTextAsync();

    /// <summary>Opens a menu with its button, and selects a choice.</summary>
    public async Task Choose(string button, string choice)
    {
        await Press(button);
        await Page.Locator("dialog .choices").GetByText(choice, new() { Exact = true }).ClickAsync();
    }

    /// <summary>Fills the fields of the open form, and continues.</summary>
    public async Task Fill(params (string Name, string Value)[] fields)
    {
        foreach (var (name, value) in fields)
            await Page.Locator($"dialog [name={name}]").FillAsync(value);
        await Press("Continue");
    }

    /// <summary>Confirms a destructive change.</summary>
    public async Task Confirm(string typed, string verb)
    {
        await Page.GetByLabel($"To confirm, type {typed}").FillAsync(typed);
        await Press(verb);
    }

    /// <summary>Answers requests with the current content of a body, which <see cref="Change"/> may edit.</summary>
    public Task Answer(string pattern, JsonNode body) => Page.RouteAsync(pattern, route =>
    {
        lock (_answerLock)
            return route.FulfillAsync(new() { ContentType = "application/json", Body = body.ToJsonString() });
    });

    /// <summary>Edits the bodies of <see cref="Answer"/>, and moves the page's installed clock to its next poll.</summary>
    public Task Change(Action edit)
    {
        lock (_answerLock)
            edit();
        return Page.Clock.RunForAsync(1000);
    }

    /// <summary>Stops the page's installed clock, and returns when the page shows a fresh answer and has no request open.</summary>
    public async Task StopClock()
    {
        // The clock runs until the browser gets this call, and cannot go back.
        await Page.Clock.PauseAtAsync(DateTime.UnixEpoch.AddMilliseconds(await Page.EvaluateAsync<double>("Date.now()")).AddMinutes(5));
        await AwaitRequests("requests.ended === requests.sent");
        await Poll();
    }

    /// <summary>Moves the stopped clock to the next poll, and waits until the page has handled its answer.</summary>
    public async Task Poll()
    {
        var open = await Page.EvaluateAsync<int>("requests.sent - requests.ended");
        await Page.Clock.RunForAsync(1000);
        await AwaitRequests($"requests.sent - requests.ended <= {open}");
    }

    /// <summary>Answers a request that the test has held back, and waits until the page has handled that.</summary>
    public async Task Deliver(IRoute route, string body)
    {
        var ended = await Page.EvaluateAsync<int>("requests.ended");
        await route.FulfillAsync(new() { Body = body });
        await AwaitRequests($"requests.ended > {ended}");
    }

    /// <summary>
    /// Runs an action and waits for its notification. Notifications disappear automatically, so the wait starts before the action.
    /// </summary>
    public async Task ExpectNotification(string notification, Func<Task> action)
    {
        var shown = Shows(notification);
        await action();
        await shown;
    }

    public async ValueTask DisposeAsync()
    {
        await Page.CloseAsync();
        Assert.Empty(_errors);
    }

    private static async Task<IBrowser> Launch() => await (await Playwright.CreateAsync()).Chromium.LaunchAsync(new()
    {
        ExecutablePath = BrowserFactAttribute.Browser,
        Args = ["--no-sandbox", "--disable-dev-shm-usage"],
        Timeout = TimeoutMilliseconds,
    });

    private Task<bool> AwaitRequests(string condition) =>
        Polling.Until(condition, () => Page.EvaluateAsync<bool>(condition), static isMet => isMet);
}
