using Akka.Smr.Protocol.Backups.Stores;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests.Stores;

/// <summary>Tests the clients of both object stores against a stub, so that no server has to be installed.</summary>
public sealed class StoreRequestTests : IAsyncLifetime
{
    // Only the addresses and the dummy credentials are used. The servers are not started.
    private readonly StoreServers _servers = new();

    [Theory]
    [InlineData("s3", 200)]
    [InlineData("azblob", 201)]
    public async Task Object_is_replaced_only_if_the_caller_allows_it(string scheme, int created)
    {
        string? stored = null;
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(_servers.S3Endpoint, _servers.BlobHost);
        await using var stub = builder.Build();
        stub.MapPut("/{**key}", async http =>
        {
            using var body = new StreamReader(http.Request.Body);
            var content = await body.ReadToEndAsync();
            var isRefused = stored is not null && http.Request.Headers.IfNoneMatch == "*";
            (http.Response.StatusCode, stored) = isRefused ? (412, stored) : (created, content);
        });
        await stub.StartAsync();
        var store = BackupStores.OfFolder(_servers.NewFolder(scheme, bucket: "stub"));

        Assert.Equal((true, "1"), (await Put('1', overwrite: false), stored));
        Assert.Equal((false, "1"), (await Put('2', overwrite: false), stored));
        Assert.Equal((true, "3"), (await Put('3', overwrite: true), stored));

        Task<bool> Put(char content, bool overwrite) =>
            store.Create("backup", overwrite, stream => stream.WriteAsync(new[] { (byte)content }).AsTask(), default);
    }

    public Task InitializeAsync()
    {
        _servers.UseSecret();
        return Task.CompletedTask;
    }

    public Task DisposeAsync() => _servers.DisposeAsync();
}
