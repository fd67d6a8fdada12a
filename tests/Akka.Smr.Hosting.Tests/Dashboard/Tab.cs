using Microsoft.Playwright;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>A page in its own browser. Console errors and warnings fail the test when the tab is disposed.</summary>
internal sealed class Tab : IAsyncDisposable
{
    private const int TimeoutMilliseconds = 120_000;

    private readonly IPlaywright _playwright;
    private readonly IBrowser _browser;
    private readonly List<string> _errors = [];
    private string? _tolerated;

    private Tab(IPlaywright playwright, IBrowser browser, IPage page)
    {
        (_playwright, _browser, Page) = (playwright, browser, page);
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
        var playwright = await Playwright.CreateAsync();
        var browser = await playwright.Chromium.LaunchAsync(
            new()
            {
                ExecutablePath = BrowserFactAttribute.Browser,
                Args = ["--no-sandbox", "--disable-dev-shm-usage"],
                Timeout = TimeoutMilliseconds
            });
        var page = await browser.NewPageAsync(new() { ViewportSize = new() { Width = width, Height = 900 }, ColorScheme = scheme });
        page.SetDefaultTimeout(TimeoutMilliseconds);
        return new Tab(playwright, browser, page);
    }

    /// <summary>Ignores console messages that start with this text.</summary>
    public void Tolerate(string prefix) => _tolerated = prefix;

    /// <summary>Waits until the page shows the text.</summary>
    public async Task Shows(string text) => await Page.GetByText(text).First.WaitForAsync();

    /// <summary>Clicks the button with exactly this name.</summary>
    public Task Press(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).ClickAsync();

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
        await _browser.DisposeAsync();
        _playwright.Dispose();
        Assert.Empty(_errors);
    }
}
