using Amazon.S3;
using Azure.Storage.Blobs;
using Azure.Storage.Sas;
using Xunit;

namespace Akka.Smr.Cli.Tests.Stores;

/// <summary>SeaweedFS and Azurite on loopback, with dummy credentials in this process's environment.</summary>
public sealed class StoreServers : IAsyncLifetime
{
    private const string Bucket = "backups";
    private const string Secret = "dummysecretdummysecret00";
    private const string Loopback = "127.0.0.1";

    private static readonly string? Weed = Programs.Find("weed");
    private static readonly string? Azurite = Programs.Find("azurite-blob");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-stores-");
    private readonly int[] _ports = FreePorts.Take(9);
    private readonly List<ChildProcess> _processes = [];

    public static string? Missing =>
        Weed is null || Azurite is null ? "This test needs weed (SeaweedFS) and azurite-blob (Azurite) on PATH." : null;

    public string S3Endpoint => $"http://{Loopback}:{_ports[0]}";

    public string BlobHost => $"http://{Loopback}:{_ports[8]}";

    private string BlobEndpoint => $"BlobEndpoint={BlobHost}/dummy";

    /// <summary>Returns a folder that no other test uses.</summary>
    public string NewFolder(string scheme, string bucket = Bucket) => scheme switch
    {
        "s3" => $"s3://{bucket}/{Guid.NewGuid():N}/größe 1?region=us-east-1&endpoint={S3Endpoint}",
        "azblob" => $"azblob://{bucket}/{Guid.NewGuid():N}/größe 1",
        _ => Path.Combine(_folder.FullName, $"{Guid.NewGuid():N}", "größe 1"),
    };

    /// <summary>Sets the credentials for the buckets that this process has not used yet.</summary>
    public void UseSecret(string secret = Secret)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        Environment.SetEnvironmentVariable("AWS_SHARED_CREDENTIALS_FILE", Path.Combine(_folder.FullName, "absent"));
        Environment.SetEnvironmentVariable("AWS_CONFIG_FILE", Path.Combine(_folder.FullName, "absent"));
        Environment.SetEnvironmentVariable("AWS_PROFILE", null);
        Environment.SetEnvironmentVariable("AWS_SESSION_TOKEN", null);
        Environment.SetEnvironmentVariable("AWS_REGION", "us-east-1");
        Environment.SetEnvironmentVariable("AWS_ENDPOINT_URL_S3", S3Endpoint);
        Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", "dummy");
        Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", secret);
        Environment.SetEnvironmentVariable("AZURE_STORAGE_CONNECTION_STRING", ConnectionString(secret));
    }

    /// <summary>Creates a container, sets a shared access signature for it as the credentials, and returns that signature.</summary>
    public async Task<string> UseSignature(string name, DateTimeOffset expiry)
    {
        var container = ConnectToAzure(name);
        await container.CreateAsync();
        var signed = container.GenerateSasUri(BlobContainerSasPermissions.Write, expiry);
        Environment.SetEnvironmentVariable("AZURE_STORAGE_CONNECTION_STRING", $"{BlobEndpoint};SharedAccessSignature={signed.Query[1..]}");
        return new BlobUriBuilder(signed).Sas.Signature;
    }

    public async Task<int> UnfinishedS3Uploads()
    {
        using var s3 = ConnectToS3();
        return (await s3.ListMultipartUploadsAsync(Bucket)).MultipartUploads?.Count ?? 0;
    }

    public async Task InitializeAsync()
    {
        UseSecret();
        if (Missing is not null)
            return;
        await File.WriteAllTextAsync(
            Path.Combine(_folder.FullName, "s3.json"),
            $$"""{"identities":[{"name":"test","credentials":[{"accessKey":"dummy","secretKey":"{{Secret}}"}],"actions":["Admin"]}]}""");
        string[] services = ["s3", "master", "volume", "filer"];
        var ports = services.Select((service, i) => $"-{service}.port={_ports[2 * i]} -{service}.port.grpc={_ports[(2 * i) + 1]}");
        Start(
            Weed!,
            $"-logtostderr server -dir=. -ip={Loopback} -ip.bind={Loopback} -master.telemetry=false -master.peers=none -s3 "
            + "-s3.config=s3.json -s3.port.iceberg=0 -s3.localSocket=s3.sock -filer.localSocket=filer.sock -volume.max=32 "
            + $"-master.volumeSizeLimitMB=256 -volume.minFreeSpace=0 {string.Join(' ', ports)}");
        Start(Azurite!, $"--blobHost {Loopback} --blobPort {_ports[8]} --disableTelemetry --inMemoryPersistence --silent");

        using var s3 = ConnectToS3();
        await Retry(() => ConnectToAzure(Bucket).CreateIfNotExistsAsync());
        await Retry(() => s3.ListBucketsAsync());
        await s3.PutBucketAsync(Bucket);
        await Retry(() => s3.PutObjectAsync(new() { BucketName = Bucket, Key = "ready", ContentBody = new string('x', 100_000) }));
    }

    public async Task DisposeAsync()
    {
        foreach (var process in _processes)
            await process.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private string ConnectionString(string secret) =>
        $"DefaultEndpointsProtocol=http;AccountName=dummy;AccountKey={secret};{BlobEndpoint}";

    private BlobContainerClient ConnectToAzure(string container) => new(
        ConnectionString(Secret), container,
        new BlobClientOptions(BlobClientOptions.ServiceVersion.V2024_08_04) { Retry = { MaxRetries = 0 } });

    private AmazonS3Client ConnectToS3() => new(
        "dummy", Secret,
        new AmazonS3Config { ServiceURL = S3Endpoint, AuthenticationRegion = "us-east-1", ForcePathStyle = true, MaxErrorRetry = 0 });

    private Task<Exception> Retry(Func<Task> request) => Polling.Until("a server answers", () => Record.ExceptionAsync(request), failure =>
    {
        if (_processes.Find(static process => process.HasExited) is { } exited)
            Assert.Fail(exited.Describe());
        return failure is null;
    });

    private void Start(string program, string arguments) => _processes.Add(new ProcessLauncher(program, arguments.Split(' '))
    {
        Folder = _folder.FullName,
        Environment = { ["AZURITE_ACCOUNTS"] = $"dummy:{Secret}", ["APPLICATION_INSIGHTS_NO_STATSBEAT"] = "true" },
    }.Start());
}

/// <summary>A theory that is skipped without the servers.</summary>
internal sealed class StoreTheoryAttribute : TheoryAttribute
{
    public StoreTheoryAttribute() => Skip = StoreServers.Missing;
}
