packages: [flows, server, web]
injectWorkspacePackages: true
