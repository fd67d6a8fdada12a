using System.Text.Json;
using Bank.Depot;
using Bank.Vault;

namespace Bank;

internal static class Program
{
    private static Task Main(string[] args) => args switch
    {
        ["bank", .. var files] => BankHost.Run(files),
        ["depot", var node] => DepotApp.Run(JsonSerializer.Deserialize<DepotNode>(node)!),
        ["vault", var folder, .. var files] => VaultHost.Run(folder, files),
        _ => throw new ArgumentException("Usage: bank FILE... | depot JSON | vault FOLDER FILE...", nameof(args)),
    };
}
