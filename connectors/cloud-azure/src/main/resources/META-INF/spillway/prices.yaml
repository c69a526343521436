# What Azure Blob Storage charges: pay as you go, LRS, flat namespace. Prices of requests are for 1,000; Azure quotes 10,000.
# docs/reference/azure.md names the sources and what is unverified.
# A rehydration is an Archive read plus the write of a Hot copy, which then serves the reads. Azure has no bulk priority.
apiVersion: spillway/v1
prices: azure
currency: USD
source: Azure retail prices for LRS, from third-party copies
date: 2026-10-30
gigabyte: 1GiB
month: calendar
regions:
  eastus:
    download: { free: 100, price: [{ upTo: 10240, price: 0.087 }, { upTo: 51200, price: 0.083 }, { upTo: 153600, price: 0.07 }, { price: 0.05 }] }
    classes:
      Hot:
        storage: [{ upTo: 51200, price: 0.0208 }, { upTo: 512000, price: 0.019968 }, { price: 0.019136 }]
        put: 0.005
        get: 0.0004
      Cool: { storage: 0.0152, put: 0.01, get: 0.001, retrieval: 0.01, least: { days: 30 } }
      Cold: { storage: 0.0036, put: 0.018, get: 0.01, retrieval: 0.03, least: { days: 90 } }
      Archive:
        storage: 0.00099
        put: 0.01
        get: 0.0004
        restore:
          bulk: { hours: 15, price: 0.02, requests: 0.505, copy: 0.0208 }
          standard: { hours: 15, price: 0.02, requests: 0.505, copy: 0.0208 }
          expedited: { hours: 1, rate: 10, price: 0.1, requests: 5.005, copy: 0.0208 }
        least: { days: 180 }
  eastus2:
    download: { free: 100, price: [{ upTo: 10240, price: 0.087 }, { upTo: 51200, price: 0.083 }, { upTo: 153600, price: 0.07 }, { price: 0.05 }] }
    classes:
      Hot:
        storage: [{ upTo: 51200, price: 0.0184 }, { upTo: 512000, price: 0.017664 }, { price: 0.016928 }]
        put: 0.005
        get: 0.0004
      Cool: { storage: 0.01, put: 0.01, get: 0.001, retrieval: 0.01, least: { days: 30 } }
      Cold: { storage: 0.0036, put: 0.018, get: 0.01, retrieval: 0.03, least: { days: 90 } }
      Archive:
        storage: 0.002
        put: 0.01
        get: 0.0004
        restore:
          bulk: { hours: 15, price: 0.02, requests: 0.505, copy: 0.0184 }
          standard: { hours: 15, price: 0.02, requests: 0.505, copy: 0.0184 }
          expedited: { hours: 1, rate: 10, price: 0.1, requests: 5.005, copy: 0.0184 }
        least: { days: 180 }
