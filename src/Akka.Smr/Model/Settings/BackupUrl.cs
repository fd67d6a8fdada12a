using System.Text.RegularExpressions;

namespace Akka.Smr.Model.Settings;

/// <summary>
/// A file or folder in an object store. A URL that could hold a secret is refused without being quoted, so any location that was accepted
/// may appear in logs and errors.
/// </summary>
/// <param name="Root">The URL of the bucket or container, without a query.</param>
/// <param name="Key">The path in the bucket, unescaped, and without a slash at either end.</param>
/// <param name="Query">The query with its question mark, or an empty string.</param>
internal sealed record BackupUrl(string Root, string Key, string Query)
{
    private const string AzureHost = @"[a-z0-9.-]+\.blob\.(core\.(windows\.net|usgovcloudapi\.net|chinacloudapi\.cn)|storage\.azure\.net)";
    private const string S3Option =
        @"(region=[\w-]+|part-mib=([5-9]|[1-9][0-9]{1,2})|endpoint=https?://([\w.-]+|\[[0-9a-f:]+\])(:\d{1,5})?/?)";
    private const string KeyForm = "(/(?<key>[^?#&]*))?";

    private const string Form = $@"^((?<root>s3://[\w.-]+){KeyForm}(?<query>\?{S3Option}(&{S3Option}){{0,2}})?"
        + $@"|(?<root>(azblob:/|https://{AzureHost})/[a-z0-9-]+){KeyForm})\z";

    private const string Invalid = "The URL must be s3://BUCKET/PATH, optionally with ?region=REGION&endpoint=https://HOST:PORT and "
        + "&part-mib=N from 5 to 999, or "
        + "https://ACCOUNT.blob.core.windows.net/CONTAINER/PATH, or azblob://CONTAINER/PATH. It is not shown, because it may hold a "
        + "secret. Pass keys and signatures in the environment, for example in AWS_SECRET_ACCESS_KEY or AZURE_STORAGE_CONNECTION_STRING.";

    public string Bucket => Root[(Root.LastIndexOf('/') + 1)..];

    /// <summary>The type that accesses the store; null if the application lacks its package.</summary>
    public Type? ClientType => Type.GetType($"{Package}.{Vendor}ObjectClient, {Package}");

    public bool IsHttps => Root.StartsWith("https:", StringComparison.Ordinal);

    private string Vendor => Root.StartsWith("s3:", StringComparison.Ordinal) ? "S3" : "Azure";

    private string Package => $"Akka.Smr.Backups.{Vendor}";

    /// <summary>Returns true for a location that must not be taken for a path: any URL, or a connection string.</summary>
    public static bool IsUrl(string? location) => location is not null && location.AsSpan().ContainsAny(':', '=')
        && Regex.IsMatch(location, @"^\s*[A-Za-z][A-Za-z0-9+.-]+://|(^|;)(AccountKey|SharedAccessSignature)=");

    /// <summary>Returns the reason why a location cannot be used, with the remedy; null for a path or a usable URL.</summary>
    public static string? ProblemOf(string location) => !IsUrl(location) ? null : TryParse(location) switch
    {
        null => Invalid,
        { ClientType: null } url => $"\"{url}\" needs the package {url.Package}. Add it to the application.",
        _ => null,
    };

    /// <summary>Returns null for a path. Throws <see cref="IOException"/> for a URL that cannot be used.</summary>
    public static BackupUrl? Of(string location) =>
        !IsUrl(location) ? null : ProblemOf(location) is { } problem ? throw new IOException(problem) : TryParse(location);

    /// <summary>Returns a value of the query; null if it is absent.</summary>
    public string? Option(string name) =>
        Array.Find(Query.Split('?', '&'), pair => pair.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..];

    public BackupUrl Child(string name) => this with { Key = Key.Length == 0 ? name : $"{Key}/{name}" };

    public override string ToString() => $"{Root}/{(IsHttps ? string.Join('/', Key.Split('/').Select(Uri.EscapeDataString)) : Key)}{Query}";

    private static BackupUrl? TryParse(string location)
    {
        if (Regex.Match(location.Trim(), Form) is not { Success: true, Groups: var parts })
            return null;
        var url = new BackupUrl(parts["root"].Value, parts["key"].Value.Trim('/'), parts["query"].Value);
        url = url.IsHttps ? url with { Key = Uri.UnescapeDataString(url.Key) } : url;

        // An HTTP client would resolve such a segment in the path of an object, but not in the prefix of a listing.
        return url.Key.Length > 0 && url.Key.Split('/').Any(static segment => segment is "" or "." or "..") ? null : url;
    }
}
