using System.Reflection;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard;

/// <summary>The dashboard: a self-contained HTML document that may load nothing from other origins.</summary>
internal static class DashboardDocument
{
    private const string Folder = "Akka.Smr.Hosting.Dashboard.Web.";

    private static readonly string[] Scripts =
    [
        "elements", "words", "requests", "dialogs", "group", "members", "changes", "verdict", "overview", "sites", "topics", "projections",
        "region", "map", "placement", "data", "aggregate", "answers", "page",
    ];

    private static readonly string Template = Text("page.html")
        .Replace("/*style*/", Text("page.css") + Text("overview.css"), StringComparison.Ordinal)
        .Replace("/*script*/", string.Concat(Scripts.Select(name => Text($"{name}.js"))), StringComparison.Ordinal);

    /// <summary>Returns the document for one request. Its styles and scripts carry a fresh Content-Security-Policy nonce.</summary>
    public static IResult For(HttpContext http)
    {
        var nonce = Convert.ToBase64String(RandomNumberGenerator.GetBytes(18));
        var headers = http.Response.Headers;
        headers.ContentSecurityPolicy =
            $"default-src 'none'; script-src 'nonce-{nonce}'; style-src 'nonce-{nonce}'; img-src data:; connect-src 'self'; base-uri "
            + $"'none'; form-action 'none'; frame-ancestors 'none'";
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        return Results.Text(Template.Replace("{nonce}", nonce, StringComparison.Ordinal), "text/html; charset=utf-8");
    }

    private static string Text(string name)
    {
        using var resource = Assembly.GetExecutingAssembly().GetManifestResourceStream(Folder + name)
            ?? throw new InvalidOperationException($"{name} is missing in the assembly.");
        using var reader = new StreamReader(resource);
        return reader.ReadToEnd();
    }
}
